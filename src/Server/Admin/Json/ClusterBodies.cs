using System.Text.Json;
using System.Text.Json.Serialization;

namespace KRaftSharp.Server.Admin.Json;

/// <summary>The overview of the cluster that the console shows, as one node sees it. The other records in this file are
/// its parts, and the bodies of the routes for the quorum and the metadata log.</summary>
/// <param name="MetadataOffset">The offset up to which the responding node has applied the metadata log.</param>
/// <param name="Quorum">Null if no leader is reachable.</param>
/// <param name="Partitions">The last known counts if the health has an outage.</param>
internal sealed record OverviewData(
    string ClusterId, int Node, long TimeMs, long MetadataOffset, int? Controller, int Epoch, QuorumData? Quorum,
    IReadOnlyList<BrokerState> Brokers, CensusData Partitions, HealthResult Health, IReadOnlyList<NodeSample> Nodes,
    bool IsQuorumDynamic, IReadOnlyList<ControllerAddress> Controllers);

/// <summary>One listener of a registered controller, whether it is a voter or not.</summary>
internal sealed record ControllerAddress(int Id, string Name, string Host, int Port);

/// <summary>A broker in the overview.</summary>
/// <param name="State">alive, stopping, unreachable or fenced.</param>
/// <param name="DownSinceMs">Null unless the broker is fenced and does not respond.</param>
/// <param name="Leads">The number of partitions that it leads.</param>
/// <param name="Keeps">The number of its replicas.</param>
internal sealed record BrokerState(
    int Id, string? Rack, string? Host, int? Port, string State, long Epoch, int Leads, int Keeps, string? Admin,
    long? DownSinceMs, bool IsCordoned = false);

internal sealed record CensusData(
    int Topics, int Partitions, int Offline, int UnderReplicated, int UnderMinIsr, int NotPreferred, int Reassigning,
    int OfflineReplicas);

internal sealed record LeaderData(int? Leader, int Epoch);

/// <param name="Data">The record's fields, as Kafka's own tools write them.</param>
internal sealed record MetadataRecordData(long Offset, int Epoch, long TimestampMs, string Type, JsonElement Data)
{
    /// <summary>The meaning of a hidden value that is the state of a mirrored or restored topic.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CopyStateData? Copy { get; init; }
}

/// <param name="Mirror">Null for a restore.</param>
/// <param name="Phase">Copying, Held, Stopped, Aborting or Writable.</param>
internal sealed record CopyStateData(string? Mirror, string Phase);

/// <summary>The quorum as its leader sees it.</summary>
internal sealed record QuorumData(
    int Leader, int Epoch, long HighWatermark, IReadOnlyList<QuorumReplicaData> Voters,
    IReadOnlyList<QuorumReplicaData> Observers);

/// <summary>One voter or observer.</summary>
/// <param name="LogEndOffset">The last value known to the leader, or -1.</param>
/// <param name="Lag">Records behind the leader's log end.</param>
/// <param name="LastFetchMs">Milliseconds since the Unix epoch.</param>
internal sealed record QuorumReplicaData(
    int Id, string DirectoryId, long LogEndOffset, long Lag, long? LastFetchMs, long? LastCaughtUpMs);

internal sealed record AddVoterBody(int VoterId, string DirectoryId, IReadOnlyList<VoterEndpointBody> Endpoints);

internal sealed record VoterEndpointBody(string Name, string Host, int Port);
