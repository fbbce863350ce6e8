using System.Collections.Immutable;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>The finalized level of each feature (KIP-584).</summary>
public sealed record FeaturesImage
{
    public static FeaturesImage Empty { get; } = new();

    /// <summary>The levels above zero by feature name, including metadata.version.</summary>
    public ImmutableSortedDictionary<string, short> FinalizedLevels { get; init; } =
        ImmutableSortedDictionary.Create<string, short>(StringComparer.Ordinal);

    /// <summary>The step of a migration from ZooKeeper (KIP-866): 0 none, 1 running, 2 prepared, 3 finished.</summary>
    public sbyte ZkMigrationState { get; init; }

    public bool NeedsZooKeeper => ZkMigrationState is 1 or 2;

    /// <summary>False until the bootstrap records have been replayed.</summary>
    public bool HasMetadataVersion => FinalizedLevels.ContainsKey(MetadataVersion.FeatureName);

    /// <summary>The finalized metadata.version, or the minimum before bootstrap.</summary>
    public MetadataVersion MetadataVersion =>
        FinalizedLevels.TryGetValue(MetadataVersion.FeatureName, out short level)
            ? new MetadataVersion(level)
            : MetadataVersion.Minimum;

    /// <summary>The finalized level of a feature, zero when it is off.</summary>
    public short LevelOf(string feature) => FinalizedLevels.GetValueOrDefault(feature);

    public bool Equals(FeaturesImage? other) =>
        ZkMigrationState == other?.ZkMigrationState && ImageMaps.Same(FinalizedLevels, other.FinalizedLevels);

    public override int GetHashCode() => FinalizedLevels.Count;
}
