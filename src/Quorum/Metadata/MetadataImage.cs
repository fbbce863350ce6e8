using KRaftSharp.Log;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>The cluster metadata at one offset of the metadata log. Immutable and thread-safe.</summary>
/// <remarks>All parts are persistent sorted trees. A change costs O(log n), images share unchanged parts, and the
/// enumeration order is the same on every node.</remarks>
public sealed record MetadataImage
{
    public static MetadataImage Empty { get; } = new();

    /// <summary>The epoch of the last record in the image, and the offset after it.</summary>
    public LogPoint Provenance { get; init; } = new(0, 0);

    /// <summary>Append time of the last record in the image, ms since the Unix epoch; -1 when there is none.</summary>
    public long LastTimestampMs { get; init; } = -1;

    public FeaturesImage Features { get; init; } = FeaturesImage.Empty;

    public ClusterImage Cluster { get; init; } = ClusterImage.Empty;

    public TopicsImage Topics { get; init; } = TopicsImage.Empty;

    public ConfigsImage Configs { get; init; } = ConfigsImage.Empty;

    public MirrorsImage Mirrors { get; init; } = MirrorsImage.Empty;

    public ProducerIdsImage ProducerIds { get; init; } = ProducerIdsImage.Empty;

    public ClientQuotasImage ClientQuotas { get; init; } = ClientQuotasImage.Empty;

    public ScramImage Scram { get; init; } = ScramImage.Empty;

    public AclsImage Acls { get; init; } = AclsImage.Empty;

    public DelegationTokensImage DelegationTokens { get; init; } = DelegationTokensImage.Empty;

    /// <summary>Returns the state of a topic that a mirror or a restore has closed to producers, or null.</summary>
    public CopiedTopic? ClosedCopy(string topic) =>
        Mirrors.Topics.IsEmpty ? null : Mirrors.Closed(Topics.ByName.GetValueOrDefault(topic));

    /// <summary>Compares two images, ignoring their log positions and timestamps.</summary>
    public bool SameContent(MetadataImage other) =>
        this with { Provenance = default, LastTimestampMs = 0 }
            == other with { Provenance = default, LastTimestampMs = 0 };
}
