using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Server.Balancing.Planning;

/// <summary>The facts of a broker's DescribeLogDirs response. The sizes of a tiered topic are the local ones.</summary>
/// <param name="DiskRoom">The bytes that fit on each disk that takes new replicas.</param>
/// <param name="Disks">The number of these disks.</param>
internal sealed record BrokerDisks(Dictionary<TopicPartition, long> Sizes, double DiskRoom, int Disks, long StrayBytes)
{
    /// <summary>No move fills more of a disk.</summary>
    public const int MaxPercent = 85;

    /// <summary>The room of the whole broker. It chooses the directory of a replica, so the fullest one counts.
    /// </summary>
    public double RoomBytes => DiskRoom * Math.Max(1, Disks);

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
    public static BrokerDisks? Of(DescribeLogDirsResponse response)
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

        // Free bytes include what sizes do not show, such as stray logs. Equal figures are taken for one disk.
        double[] rooms = [.. response.Results.Where(dir => dir is { ErrorCode: ErrorCode.None, IsCordoned: false })
            .Select(dir => dir.TotalBytes <= 0
                ? double.PositiveInfinity
                : dir.UsableBytes - (dir.TotalBytes * (100.0 - MaxPercent) / 100))
            .Distinct()];
        return new BrokerDisks(
            sizes, rooms.DefaultIfEmpty().Min(), rooms.Length,
            response.Results.Sum(dir => OwnMessages.StrayBytes.Read(dir.UnknownTags) ?? 0));
    }
}
