using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>Explains a <see cref="RecoveryCase"/> to an operator: which brokers the partition waits for, and what a
/// forced election would lose. The health check, the console and the CLI show these texts.</summary>
internal sealed class RecoveryDescription(RecoveryCase found, PartitionRegistration partition, ClusterImage cluster)
{
    private readonly int[] _awaited = found.Absent.Count > 0 ? [.. found.Absent.Order()] : [.. found.Unknown];

    public OfflinePartitionsData.OfflinePartition ToData(string topic, int index) => new()
    {
        Topic = topic,
        PartitionIndex = index,
        AwaitedIds = [.. _awaited],
        BestId = found.Best,
        Cause = Cause(),
        Risk = Risk(),
        Replicas = [.. partition.Replicas.Select(Replica)],
    };

    /// <summary>Says what a log holds.</summary>
    public static string Content(ReplicaLog log) => log switch
    {
        { EndOffset: 0 } => "no records",
        _ when log.StartOffset == log.EndOffset => $"no records, next offset {log.EndOffset}",
        _ => $"offsets {log.StartOffset} to {log.EndOffset - 1}, last epoch {log.LastEpoch}",
    };

    private static string Nodes(IReadOnlyList<int> ids, string last) =>
        ids.Count == 1 ? $"node {ids[0]}" : $"nodes {string.Join(", ", ids.SkipLast(1))} {last} {ids[^1]}";

    private string Cause()
    {
        if (_awaited.Length == 0)
        {
            return "All replicas have reported, and the election is in progress.";
        }

        if (found.Absent.Count == partition.Replicas.Length)
        {
            return $"It waits for {Nodes(_awaited, "and")}: no replica is available.";
        }

        return found.Absent.Count == 0
            ? $"It waits for {Nodes(_awaited, "and")}, whose log is unknown."
            : $"It waits for {Nodes(_awaited, "and")}, which can hold acknowledged records that the others lack.";
    }

    private string Risk()
    {
        int best = found.Best;
        if (best == PartitionRegistration.NoLeader)
        {
            return "No replica can be elected now.";
        }

        if (found.IsComplete)
        {
            return $"If node {best} is elected, no acknowledged record that an in-sync replica holds is lost.";
        }

        string others = Nodes([.. found.Unknown.Where(id => id != best).DefaultIfEmpty(best)], "or");
        return found.Logs.Find(log => log.BrokerId == best) is { } log
            ? $"If node {best} is elected, it continues at offset {log.EndOffset}. Records that only {others} has "
                + "are lost."
            : $"If node {best} is elected, all records that it lacks are lost. Its log is unknown.";
    }

    private OfflinePartitionsData.OfflineReplica Replica(int id) =>
        found.Logs.Find(log => log.BrokerId == id) is { } log
            ? new()
            {
                BrokerId = id,
                LastEpoch = log.LastEpoch,
                StartOffset = log.StartOffset,
                EndOffset = log.EndOffset,
                Holds = Content(log),
            }
            : new() { BrokerId = id, Holds = $"unknown: {Obstacle(id)}" };

    private string Obstacle(int id)
    {
        bool wasInSync = partition.Isr.Contains(id) || partition.Elr.Contains(id);
        string note = wasInSync ? ", and was in sync" : "";
        return cluster.Broker(id) switch
        {
            null => "the node is not registered",
            { IsActive: false } => $"the node is down or fenced{note}",
            _ when found.Absent.Contains(id) => $"its log directory has failed{note}",
            _ when found.Foreign.Contains(id) => "the node runs Apache Kafka",
            _ => "the node has not reported its log",
        };
    }
}
