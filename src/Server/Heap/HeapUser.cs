using KRaftSharp.Broker.Node;
using KRaftSharp.Log;
using KRaftSharp.Tiering;

namespace KRaftSharp.Server.Heap;

/// <summary>One kind of state that takes more heap as a node is used more, and has no limit of its own.
/// <see cref="HeapWatch"/> names the largest when the heap is nearly full.</summary>
/// <param name="BytesEach">An estimate, because the runtime cannot tell who owns an object.</param>
internal sealed record HeapUser(string Noun, long Count, int BytesEach, string Remedy)
{
    private const string FewerGroups = "Delete unused groups, reuse group ids, or set offsets.retention.minutes.";
    private const string FewerSegments = "Raise segment.bytes and segment.ms, or shorten the retention.";

    public long Bytes => Count * BytesEach;

    /// <summary>Counts the users of a node's heap. Any thread.</summary>
    public static HeapUser[] Of(KafkaNode node, int connections)
    {
        PartitionLog[] logs = [.. node.Replicas?.Partitions.Select(partition => partition.Log) ?? []];
        var groups = node.Groups?.Runtime;
        return
        [
            new("producer id", logs.Sum(log => (long)log.Producers.Count), 250,
                "Let applications reuse their producers, or lower producer.id.expiration.ms."),
            new("transactional id", node.TransactionalIdCount, 400,
                "Let applications reuse their transactional ids, or lower transactional.id.expiration.ms."),
            new("aborted transaction", logs.Sum(log => log.AbortedCount), 36,
                "Find out why producers abort, or shorten the retention."),
            new("group", groups?.Count(shard => shard.Groups.Count) ?? 0, 1000, FewerGroups),
            new("committed offset", groups?.Count(shard => shard.Offsets.Count) ?? 0, 250, FewerGroups),
            new("replica", logs.Length, 12_000, "Delete topics, or move partitions to other brokers."),
            new("segment", logs.Sum(log => (long)log.SegmentCount), 1000, FewerSegments),
            new("remote segment", node.Part<TieringPart>()?.SegmentCount ?? 0, 80, FewerSegments),
            new("connection", connections, 10_000, "Let applications reuse their clients, or set max.connections."),
        ];
    }
}
