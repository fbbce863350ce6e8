using System.Text.Json.Serialization;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>The sizes and rates of one broker's topics and groups. Rates are per second. The other records in this file
/// are its parts, and the bodies of the routes for lists, tiered storage and history.</summary>
/// <param name="Topics">Null if unavailable, like <paramref name="Groups"/>.</param>
internal sealed record NodeUsage(int Node, TopicUsage[]? Topics, GroupUsage[]? Groups);

/// <param name="SizeBytes">The size of the partitions that the broker leads.</param>
/// <param name="DiskBytes">The size of all its replicas.</param>
/// <param name="Damaged">The number of its replicas with known damage.</param>
/// <param name="RemoteBytes">The remote size of the tiered partitions that it leads; null without any.</param>
internal sealed record TopicUsage(
    string Name, long SizeBytes, long DiskBytes, long Records, double RecordsIn, double BytesIn, double BytesOut,
    long? RemoteBytes = null, long? UploadLagBytes = null, int Damaged = 0);

/// <param name="HasStopped">True if the last member has just left, so that the rates are outdated.</param>
/// <param name="Slowest">The member with a backlog that will be the last to catch up, or null.</param>
internal sealed record GroupUsage(
    string Id, string Type, string State, int Coordinator, GroupTopicUsage[] Topics, UncommittedUsage[] Uncommitted,
    bool HasStopped = false, string? Purpose = null, Pace? Slowest = null)
{
    public GroupUsage InTopics(Func<string, bool> isWanted) => this with
    {
        Topics = Array.FindAll(Topics, one => isWanted(one.Topic)),
        Uncommitted = Array.FindAll(Uncommitted, one => isWanted(one.Topic)),
        Slowest = Topics.All(one => one.IsUnassigned || isWanted(one.Topic)) ? Slowest : null,
    };

    /// <summary>Returns the lag in each topic, with the records of the partitions that have no commit.</summary>
    public IEnumerable<(string Topic, Operations.GroupLag Lag)> Lags() => Topics
        .Select(one => (one.Topic, Lag: new Operations.GroupLag(one.Lag)))
        .Concat(Uncommitted.Select(one => (one.Topic, Lag: one.Lag())))
        .GroupBy(one => one.Topic, one => one.Lag, (topic, parts) => (topic, Operations.GroupLag.Sum(parts)));

    /// <summary>Returns true if the group has no members, and its lag has no record.</summary>
    public async Task<bool> HasLeftNothingAsync(Func<string, UnreadRange, Task<bool>> mayHaveRecord) =>
        Topics.All(one => one.Unread is not null) && await Operations.GroupLag.IsEmptyAsync(
            Topics.SelectMany(one => one.Unread!, (one, range) => (one.Topic, Range: range)),
            one => one.Range.End - one.Range.Offset, one => mayHaveRecord(one.Topic, one.Range));
}

/// <summary>The partitions of a topic that a group's lag leaves out, because it has not committed there.</summary>
/// <param name="UncountedPartitions">Those of them that are not known to be empty.</param>
/// <param name="IsUnknown">True if the leader of one of them has not reported its offsets.</param>
/// <param name="IsUnassigned">True if the members read only other topics.</param>
internal sealed record UncommittedUsage(
    string Topic, int UncountedPartitions, long UncountedRecords, double? ProduceRate, bool IsUnknown = false,
    bool IsUnassigned = false)
{
    public Operations.GroupLag Lag() => new(IsUnknown ? null : 0, UncountedPartitions, UncountedRecords);
}

/// <param name="Lag">Null if the end of a partition is unknown.</param>
/// <param name="Rate">The growth of the committed offsets, without resets.</param>
/// <param name="ProduceRate">The growth of the end offsets.</param>
/// <param name="AwaitsCommit">True if no record has waited longer than healthy members take to commit.</param>
/// <param name="Unread">The lag of each partition that has one; null while the group has members.</param>
/// <param name="IsUnassigned">True if the members read only other topics.</param>
internal sealed record GroupTopicUsage(
    string Topic, int Partitions, long? Lag, double? Rate, double? ProduceRate, long? LastCommitMs = null,
    StalledPartition[]? Stalled = null, bool AwaitsCommit = false, UnreadRange[]? Unread = null,
    bool IsUnassigned = false);

/// <summary>The lag of some partitions, and the rates at which they are read and written.</summary>
internal sealed record Pace(double Lag, double Rate, double ProduceRate)
{
    /// <summary>Returns infinity if the lag does not shrink.</summary>
    public double SecondsLeft() => Rate > ProduceRate ? Lag / (Rate - ProduceRate) : double.PositiveInfinity;
}

/// <summary>The offsets from a group's commit to the end of a partition.</summary>
internal sealed record UnreadRange(int Partition, long Offset, long End);

/// <summary>A partition with lag whose offset does not move, although the group has members.</summary>
/// <param name="IsQueued">True if it only waits for its turn: its member reads a backlog in another partition.</param>
internal sealed record StalledPartition(
    int Partition, long Offset, long Lag, long SinceMs, long? End = null, bool IsQueued = false);

internal sealed record ListPage<T>(int Total, int Offset, int[] MissingNodes, T[] Items);

/// <param name="Lag">The largest lag of a group in the topic.</param>
/// <param name="Retention">The cleanup in words. Null without DESCRIBE_CONFIGS.</param>
/// <param name="Warning">The harm of deleting an internal topic.</param>
/// <param name="ReadOnly">The reason why producers cannot write, with the remedy; null if they can.</param>
/// <param name="Mirror">The mirror that writes the topic.</param>
/// <param name="Damaged">The number of replicas with known damage.</param>
internal sealed record TopicRow(
    string Name, bool IsInternal, int Partitions, int ReplicationFactor, int Offline, int UnderReplicated,
    int UnderMinIsr, long? SizeBytes, long? DiskBytes, long Records, double RecordsIn, double? BytesIn,
    double? BytesOut, int Groups, long? Lag, string? Retention, string? Warning, bool IsTiered, long? RemoteBytes,
    long? UploadLagBytes, string? ReadOnly = null, string? Mirror = null, int Damaged = 0)
{
    public string? TopicId { get; init; }

    /// <summary>Like <see cref="Lag"/>, with the records of the partitions that have no commit.</summary>
    public long? FullLag { get; init; }

    /// <summary>What the topic checks against its schemas. Null if nothing, and for a caller with neither
    /// DESCRIBE_CONFIGS nor WRITE. A writer must know which form of a record the topic expects.</summary>
    public TopicValidation? SchemaValidation { get; init; }

    /// <summary>The operations that the caller may perform on the topic.</summary>
    public string[] AuthorizedOperations { get; init; } = [];
}

/// <param name="Mode">id, payload or report.</param>
/// <param name="PlainJson">True if a value may be JSON without a schema id.</param>
internal sealed record TopicValidation(string Mode, bool Keys, bool Values, bool PlainJson);

/// <param name="IsAvailable">True if this node has tiered storage.</param>
/// <param name="IsCopying">False for a tiered topic whose remote records are only read.</param>
/// <param name="Partitions">Empty if the topic is not tiered.</param>
/// <param name="IsFailing">True if a leader cannot copy, or this node finds a fault of the store.</param>
/// <param name="Store">Null without DESCRIBE on the cluster.</param>
/// <param name="Limits">Null without DESCRIBE_CONFIGS.</param>
internal sealed record TopicTiering(
    bool IsAvailable, bool IsTiered, bool IsCopying, PartitionTiering[] Partitions, bool IsFailing = false,
    string? Store = null, TieringLimits? Limits = null);

/// <summary>The limits that decide when a segment is copied, and when it leaves the disks. -1 is no limit.</summary>
internal sealed record TieringLimits(
    long LocalRetentionMs, long LocalRetentionBytes, long SegmentMs, long SegmentBytes, long CopyLagMs,
    long CopyLagBytes);

/// <summary>The sizes of a tiered partition on its leader. They are null if the leader reports none.</summary>
/// <param name="Error">The cause for which copying or expiry fails.</param>
internal sealed record PartitionTiering(
    int Partition, int? Leader, long? LocalBytes, long? RemoteBytes, long? UploadLagBytes, string? Error);

/// <param name="LagAgeMs">The age of the oldest unread record, by its timestamp. Null if there is none.</param>
internal sealed record GroupAges(long? LastCommitAgeMs, long? LagAgeMs, PartitionAges[] Partitions);

internal sealed record PartitionAges(string Topic, int Partition, long? LastCommitAgeMs, long? LagAgeMs);

/// <param name="Directory">Null without DESCRIBE on the cluster.</param>
internal sealed record ReplicaSize(int Partition, int Broker, long? SizeBytes, string? Directory);

/// <param name="Kept">The records that stay in the chosen partitions.</param>
/// <param name="StartOffsets">The offset at which each chosen partition starts after the deletion.</param>
internal sealed record DeletedRecords(long Records, long Kept, long[] StartOffsets);

/// <param name="Series">One value for each step, or null where there was no sample.</param>
internal sealed record HistoryData(long StartMs, int StepMs, Dictionary<string, float?[]> Series)
{
    /// <summary>The brokers whose samples are absent from a combined history.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int[]? MissingNodes { get; init; }
}

internal sealed record NodeHistoryData(int Node, HistoryData History, DiskHistoryData[] Disks);

internal sealed record DiskHistoryData(
    string Path, long TotalBytes, long FreeBytes, double? GrowthBytesPerDay, long? FullAtMs, HistoryData History);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(NodeUsage))]
[JsonSerializable(typeof(ListPage<TopicRow>))]
[JsonSerializable(typeof(ListPage<GroupRow>))]
[JsonSerializable(typeof(GroupAges))]
[JsonSerializable(typeof(ReplicaSize[]))]
[JsonSerializable(typeof(DeletedRecords))]
[JsonSerializable(typeof(TopicTiering))]
[JsonSerializable(typeof(NodeHistoryData[]))]
internal sealed partial class UsageJson : JsonSerializerContext;
