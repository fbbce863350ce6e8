using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Controller.State;

/// <summary>A feature that this release supports.</summary>
/// <param name="Supported">The supported levels.</param>
/// <param name="Defaults">The default levels of a new cluster, by ascending metadata version.</param>
public sealed record FeatureDefinition(
    string Name, VersionRange Supported, IReadOnlyList<(short MetadataVersion, short Level)> Defaults)
{
    /// <summary>The minimum metadata version of each level that has one.</summary>
    public IReadOnlyDictionary<short, MetadataVersion> Requires { get; init; } =
        new Dictionary<short, MetadataVersion>();

    public short DefaultAt(MetadataVersion version) =>
        Defaults.LastOrDefault(entry => entry.MetadataVersion <= version.Level).Level;
}
