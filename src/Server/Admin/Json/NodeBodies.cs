using System.Text.Json.Serialization;
using KRaftSharp.Broker.Integrity;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Node;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Tiering.Stores;

namespace KRaftSharp.Server.Admin.Json;

/// <summary>A node's measurements for the last second. Rates are per second.</summary>
/// <param name="Produce">The latency from request to response.</param>
/// <param name="Fetch">The processing time, without the wait for records that the client requested.</param>
/// <param name="Cpu">Cores in use.</param>
/// <param name="IsHeld">True when an operator keeps the broker fenced.</param>
/// <param name="CommitMs">The commit latency of metadata records, or null if the node was not the leader.</param>
/// <param name="AppliedOffset">The offset up to which the node has applied the metadata log.</param>
internal sealed record NodeSample(
    int Node, long TimeMs, double BytesIn, double BytesOut, double MessagesIn, double Requests, LatencyData Produce,
    LatencyData Fetch, double Cpu, long MemoryBytes, long MetadataEnd, long AppliedOffset, bool IsLoading, bool IsHeld,
    int Connections, double? CommitMs, IReadOnlyList<DiskState> Disks, bool AcceptsUnsignedTokens = false)
{
    /// <summary>Null on a dedicated controller.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScanStatus? Scan { get; init; }

    /// <summary>It can be one of <see cref="Disks"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DiskState? MetadataDisk { get; init; }

    /// <summary>Null without tiered storage.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StoreState? Store { get; init; }

    /// <summary>Null if all mirrored partitions that the node leads are current.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<MirrorFault>? MirrorFaults { get; init; }

    /// <summary>Null if the cluster's own topics have the settings that this node wants.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TopicFault>? TopicFaults { get; init; }

    /// <summary>Always true. A node of 0.9 reports validation-skipped for a sample without it, so it is sent while 0.9
    /// can be a peer.</summary>
    public bool ValidatesSchemas { get; } = true;

    /// <summary>A warning about the node's next start, such as a removed keytab. Null if its check finds nothing.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? NextStart { get; init; }

    /// <summary>The listeners that have no keys of their identity provider yet. Null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? ListenersWithoutKeys { get; init; }

    /// <summary>The first of those in the partitions that the node leads. Null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<HangingData>? HangingTransactions { get; init; }

    /// <summary>The node's lasting failures. Null if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Condition>? Conditions { get; init; }
}

/// <summary>The topics of a mirror that are not current on one node, for one kind of cause.</summary>
/// <param name="Code">The code of its reason in the health.</param>
/// <param name="Topics">Some of the topics.</param>
/// <param name="Cause">The cause for the first of them.</param>
internal sealed record MirrorFault(string Mirror, string Code, IReadOnlyList<string> Topics, string Cause);

/// <summary>A request count with latency percentiles in milliseconds.</summary>
internal readonly record struct LatencyData(long Count, double P50, double P99);

/// <param name="TotalBytes">The size of the volume, or null if unknown.</param>
internal sealed record LogDirData(
    int Broker, string Path, bool IsOnline, long? TotalBytes, long? UsableBytes, int Replicas, long ReplicaBytes);

internal sealed record LoggerData(string Name, string? Level);

internal sealed record LoggerBody(string? Level);

/// <param name="Ignored">The reason why the key has no effect, or null.</param>
internal sealed record ConfigSchemaData(
    string Resource, string Name, string Type, string? Default, string? Allowed, string Doc, bool IsDynamic,
    bool IsSensitive, string? DefaultInWords, string? Ignored);

/// <param name="Error">The reason why the node's connections are unknown.</param>
internal sealed record NodeConnections(
    int Node, IReadOnlyList<ConnectionView> Connections,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Error = null);

/// <param name="Error">The reason why the node was not checked.</param>
internal sealed record NodeInvariants(
    int Node, IReadOnlyList<InvariantData> Invariants,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Error = null);

/// <param name="Checked">The number of checked items, such as partitions.</param>
/// <param name="Violations">The items that violate the invariant.</param>
internal sealed record InvariantData(string Name, string Statement, int Checked, IReadOnlyList<string> Violations);
