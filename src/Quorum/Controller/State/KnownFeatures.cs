using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Controller.State;

/// <summary>The features of Kafka 4.4 and the levels a cluster may have (KIP-584, KIP-1022).</summary>
public static class KnownFeatures
{
    public const string KRaftVersion = "kraft.version";
    public const string TransactionVersion = "transaction.version";
    public const string GroupVersion = "group.version";
    public const string ElrVersion = "eligible.leader.replicas.version";
    public const string ShareVersion = "share.version";
    public const string StreamsVersion = "streams.version";

    /// <summary>Marks the registration of a broker that reports its logs of partitions without a leader, and keeps
    /// copied topics closed. It is never finalized, and its range includes 0, so Apache Kafka accepts it.</summary>
    public const string LogReports = "kraftsharp.log.reports";

    /// <summary>Marks, in the same way, a broker that supports a separate shift of producer ids for each mirror or
    /// restore. While a broker lacks it, new copies get one common shift.</summary>
    public const string CopyOrigins = "kraftsharp.copy.origins";

    /// <summary>The features, sorted by name, as sent in registrations and in ApiVersions.</summary>
    public static IReadOnlyList<FeatureDefinition> All { get; } =
    [
        new(ElrVersion, new(0, 1), [(26, 1)])
        {
            Requires = new Dictionary<short, MetadataVersion> { [1] = new(23) },
        },
        new(GroupVersion, new(0, 1), [(22, 1)]),
        new(KRaftVersion, new(0, 1), [(21, 1)]),
        new(MetadataVersion.FeatureName,
            new(MetadataVersion.Minimum.Level, MetadataVersion.LatestProduction.Level), []),
        new(ShareVersion, new(0, 2), [(28, 1), (31, 2)]),
        new(StreamsVersion, new(0, 1), [(29, 1)]),
        new(TransactionVersion, new(0, 2), [(24, 2)]),
    ];

    public static bool TryGet(string name, [NotNullWhen(true)] out FeatureDefinition? feature)
    {
        feature = All.FirstOrDefault(candidate => candidate.Name == name);
        return feature is not null;
    }
}
