using System.Text.Json;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Epochs;

namespace KRaftSharp.Server.Admin.Json;

/// <summary>A topic in the HTTP list of topics, with the numbers of its unhealthy partitions. The other records in this
/// file are the bodies of the routes for partitions, records and replicas.</summary>
/// <param name="MinIsr">Null without DESCRIBE_CONFIGS on the topic.</param>
internal sealed record TopicSummary(
    string Name, string Id, bool IsInternal, int Partitions, int ReplicationFactor, int? MinIsr, int Offline,
    int UnderReplicated, int UnderMinIsr, int OfflineReplicas);

/// <param name="LogEndOffset">The end of the leader's log. Records above the high watermark are not committed
/// yet.</param>
internal sealed record PartitionDetail(
    int Partition, int? Leader, int LeaderEpoch, int PartitionEpoch, IReadOnlyList<int> Replicas,
    IReadOnlyList<int> Isr, IReadOnlyList<int> Elr, IReadOnlyList<int> AddingReplicas,
    IReadOnlyList<int> RemovingReplicas, long? LogStartOffset, long? HighWatermark, long? LogEndOffset,
    IReadOnlyList<int> OfflineReplicas);

/// <param name="NextOffset">The offset for the next read.</param>
internal sealed record RecordsData(
    string Topic, int Partition, long LogStartOffset, long HighWatermark, long LastStableOffset, long NextOffset,
    IReadOnlyList<RecordData> Records);

internal sealed record RecordData(
    long Offset, long TimestampMs, BytesData? Key, BytesData? Value, IReadOnlyList<HeaderData> Headers);

internal sealed record HeaderData(string Name, BytesData? Value);

/// <param name="Format">json, text or base64.</param>
internal sealed record BytesData(string Format, int Size, string? Text, JsonElement? Json);

/// <param name="Role">Leader, Follower or None. Null, like the offsets, if the broker does not respond.</param>
/// <param name="Epochs">The leader epochs of the log with their start offsets.</param>
internal sealed record ReplicaState(
    int Broker, string? Role, long? LogStartOffset, long? HighWatermark, long? LastStableOffset, long? LogEndOffset,
    IReadOnlyList<EpochEntry> Epochs, IReadOnlyList<ReplicaEvent> Events);
