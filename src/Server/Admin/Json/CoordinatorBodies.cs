namespace KRaftSharp.Server.Admin.Json;

/// <summary>A group in the HTTP list of groups. The other records in this file are the bodies of the routes for groups,
/// transactions and producers.</summary>
internal sealed record GroupSummary(string GroupId, string Type, string State, string ProtocolType, int Coordinator);

/// <param name="Purpose">The kind of its members, or null if they read topics.</param>
internal sealed record GroupData(
    string GroupId, string Type, string State, int Coordinator, string Assignor, int? Epoch,
    IReadOnlyList<GroupMemberData> Members, IReadOnlyList<GroupLagData> Lags, long TotalLag,
    string ProtocolType = "", string? Purpose = null)
{
    /// <summary>The partitions of the group's topics that have no commit, whether or not they are assigned.</summary>
    public IReadOnlyList<UncommittedLagData> Uncommitted { get; init; } = [];

    /// <summary>The lag with the records of those partitions; null if it is unknown.</summary>
    public long? FullLag { get; init; }

    /// <summary>A sentence on those records, or null.</summary>
    public string? FullLagNote { get; init; }

    /// <summary>Null unless this is the share group of a queue worker with retry topics.</summary>
    public QueueRetriesData? Retries { get; init; }
}

/// <param name="GroupId">The consumer group that reads the retry topics.</param>
/// <param name="Waiting">The jobs in those topics; null if that is unknown.</param>
/// <param name="Note">A sentence on those jobs, or null if there are none.</param>
internal sealed record QueueRetriesData(string GroupId, long? Waiting, string? Note);

/// <param name="Lag">The offsets that the partition holds; null without a leader.</param>
internal sealed record UncommittedLagData(string Topic, int Partition, long? End, long? Lag);

internal sealed record GroupMemberData(
    string MemberId, string? InstanceId, string ClientId, string Host, int? Epoch,
    IReadOnlyList<PartitionBody> Assignment);

/// <param name="Current">The committed offset, or null if there is none.</param>
/// <param name="MemberId">Null if the partition is not assigned.</param>
internal sealed record GroupLagData(
    string Topic, int Partition, long? Current, long? End, long Lag, string? MemberId);

/// <param name="To">earliest, latest, offset, shift or timestamp.</param>
/// <param name="Topics">Null selects every partition with a committed offset.</param>
internal sealed record ResetOffsetsBody(
    string To, long? Value = null, IReadOnlyList<string>? Topics = null, IReadOnlyList<int>? Partitions = null);

internal sealed record OffsetChange(string Topic, int Partition, long? Before, long After);

internal sealed record TransactionSummary(string TransactionalId, long ProducerId, string State, int Coordinator);

/// <param name="StartedMs">The start of the open transaction in Unix milliseconds, or null.</param>
internal sealed record TransactionData(
    string TransactionalId, long ProducerId, int ProducerEpoch, string State, int Coordinator, int TimeoutMs,
    long? StartedMs, IReadOnlyList<PartitionBody> Partitions);

/// <param name="OpenSince">The first offset of its open transaction; null for none.</param>
internal sealed record ProducerData(
    long ProducerId, int ProducerEpoch, int LastSequence, long LastTimestampMs, long? OpenSince);

/// <summary>A transaction that a partition has open, and that no coordinator will end.</summary>
internal sealed record HangingData(
    string Topic, int Partition, long ProducerId, long StartOffset, long LastTimestampMs);
