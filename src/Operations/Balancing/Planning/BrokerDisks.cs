using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Operations.Balancing.Planning;

/// <summary>The sizes of a broker's replicas and its free space, from a DescribeLogDirs response, for the balancer. The
/// sizes of a tiered topic are the local ones.</summary>
/// <param name="RoomBytes">The bytes that fit wherever the broker puts them. It chooses the directory of a replica, so
/// the fullest one counts.</param>
/// <param name="Dirs">The directories that take new replicas, the fullest first.</param>
internal sealed record BrokerDisks(
    Dictionary<TopicPartition, long> Sizes, double RoomBytes, IReadOnlyList<string> Dirs, long StrayBytes)
{
    /// <summary>The percentage of a disk up to which <see cref="RoomBytes"/> counts.</summary>
    public int MaxPercent { get; private init; } = 100;

    /// <param name="partitions">Null for all partitions and the stray logs.</param>
    public static DescribeLogDirsRequest Request(IEnumerable<TopicPartition>? partitions) => partitions is null
        ? new() { Topics = null, UnknownTags = OwnMessages.StrayBytes.ToFields(0) }
        : new()
        {
            Topics = [.. partitions.GroupBy(one => one.Topic, one => one.Partition).Select(
                topic => new DescribeLogDirsRequest.DescribableLogDirTopic
                {
                    Topic = topic.Key,
                    Partitions = [.. topic],
                })],
        };

    /// <summary>Returns null if the broker has rejected the request.</summary>
    public static BrokerDisks? Of(DescribeLogDirsResponse response, int maxPercent)
    {
        // Before version 3, a denied request gets no error and no directory.
        if (response.ErrorCode != ErrorCode.None || response.Results.Count == 0)
        {
            return null;
        }

        Dictionary<TopicPartition, long> sizes = [];
        foreach (DescribeLogDirsResponse.DescribeLogDirsTopic topic in response.Results.SelectMany(dir => dir.Topics))
        {
            foreach (var partition in topic.Partitions.Where(partition => !partition.IsFutureKey))
            {
                sizes[new(topic.Name, partition.PartitionIndex)] = Math.Max(0, partition.PartitionSize);
            }
        }

        var usable = response.Results.Where(dir => dir is { ErrorCode: ErrorCode.None, IsCordoned: false })
            .OrderBy(RoomOf).ToList();
        return new BrokerDisks(
            sizes, usable.Select(RoomOf).FirstOrDefault(), usable.ConvertAll(dir => dir.LogDir),
            response.Results.Sum(dir => OwnMessages.StrayBytes.Read(dir.UnknownTags) ?? 0))
        {
            MaxPercent = maxPercent,
        };

        // The room is computed from the disk's free bytes, and not from the replicas' sizes, because other files such
        // as stray logs use space too.
        double RoomOf(DescribeLogDirsResponse.DescribeLogDirsResult dir) => dir.TotalBytes <= 0
            ? double.PositiveInfinity
            : dir.UsableBytes - (dir.TotalBytes * (100.0 - maxPercent) / 100);
    }
}
