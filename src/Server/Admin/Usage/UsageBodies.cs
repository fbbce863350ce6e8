using System.Text.Json.Serialization;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>The topics and groups of one broker. Rates are per second.</summary>
/// <param name="Topics">Null if unavailable, like <paramref name="Groups"/>.</param>
internal sealed record NodeUsage(int Node, TopicUsage[]? Topics, GroupUsage[]? Groups);

/// <param name="SizeBytes">The size of the partitions that the broker leads.</param>
/// <param name="DiskBytes">The size of all its replicas.</param>
internal sealed record TopicUsage(
    string Name, long SizeBytes, long DiskBytes, long Records, double RecordsIn, double BytesIn, double BytesOut);

internal sealed record GroupUsage(string Id, string Type, string State, int Coordinator, GroupTopicUsage[] Topics);

/// <param name="Lag">Null if the end of a partition is unknown.</param>
/// <param name="Rate">The growth of the committed offsets.</param>
/// <param name="ProduceRate">The growth of the end offsets.</param>
internal sealed record GroupTopicUsage(string Topic, int Partitions, long? Lag, double? Rate, double? ProduceRate);

internal sealed record ListPage<T>(int Total, int Offset, int[] MissingNodes, T[] Items);

/// <param name="Lag">The largest lag of a group in the topic.</param>
internal sealed record TopicRow(
    string Name, bool IsInternal, int Partitions, int ReplicationFactor, int Offline, int UnderReplicated,
    int UnderMinIsr, long? SizeBytes, long? DiskBytes, long Records, double RecordsIn, double? BytesIn,
    double? BytesOut, int Groups, long? Lag);

internal sealed record GroupRow(
    string Id, string Type, string State, int Coordinator, int? Members, string[] Topics, int Partitions, long? Lag,
    double? Rate, double? ProduceRate)
{
    public double? CatchUpSeconds => Lag switch
    {
        0 => 0,
        _ => Rate > ProduceRate ? Lag / (Rate - ProduceRate) : null,
    };

    public static GroupRow Of(GroupUsage group, GroupTopicUsage[] topics) => new(
        group.Id, group.Type, group.State, group.Coordinator, null, [.. topics.Select(one => one.Topic)],
        topics.Sum(one => one.Partitions),
        topics.Length > 0 && topics.All(one => one.Lag is not null) ? topics.Sum(one => one.Lag) : null,
        topics.Any(one => one.Rate is not null) ? topics.Sum(one => one.Rate) : null,
        topics.Any(one => one.Rate is not null) ? topics.Sum(one => one.ProduceRate) : null);
}

/// <param name="Directory">Null without DESCRIBE on the cluster.</param>
internal sealed record ReplicaSize(int Partition, int Broker, long? SizeBytes, string? Directory);

internal sealed record DeletedRecords(long Records);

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
[JsonSerializable(typeof(ReplicaSize[]))]
[JsonSerializable(typeof(DeletedRecords))]
[JsonSerializable(typeof(NodeHistoryData[]))]
internal sealed partial class UsageJson : JsonSerializerContext;
