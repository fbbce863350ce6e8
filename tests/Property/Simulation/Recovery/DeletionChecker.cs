using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.History;
using KRaftSharp.Log;
using KRaftSharp.Tests.Property.Simulation.Checkers;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;

namespace KRaftSharp.Tests.Property.Simulation.Recovery;

/// <summary>Watches the truncations of replicas. A fault may destroy a record, but no node may.</summary>
internal sealed class DeletionChecker(ClientHistory history, Violations violations)
{
    public const string Property = "no acknowledged record that a replica's disk holds is deleted";

    private readonly Dictionary<PartitionLog, Seen> _seen = [];
    private readonly List<(int NodeId, Held Record)> _deleted = [];

    public void Inspect(ClusterMachine machine)
    {
        foreach (Partition partition in machine.Partitions)
        {
            PartitionLog log = partition.Log;
            if (!_seen.TryGetValue(log, out Seen? seen))
            {
                _seen[log] = seen = new Seen();
            }

            if (log.IsOffline || log.IsClosed || (seen.End == log.LogEndOffset && seen.Cuts == log.Truncations))
            {
                continue;
            }

            if (seen.Cuts != log.Truncations)
            {
                List<Held> kept = Read(log, log.LogStartOffset);
                _deleted.AddRange(seen.Records.Except(kept).Intersect(Acknowledged()).Select(one => (machine.Id, one)));
                seen.Records = kept;
            }
            else
            {
                seen.Records.AddRange(Read(log, Math.Max(seen.End, log.LogStartOffset)));
            }

            (seen.End, seen.Cuts) = (log.LogEndOffset, log.Truncations);
        }
    }

    /// <summary>Reports the deleted records that are gone. A retry can put a record at its old offset, and the older
    /// copy is then rightly cut.</summary>
    public void Conclude(IReadOnlyList<ClusterMachine> machines)
    {
        HashSet<Held> kept = OfLeaders(machines);
        foreach ((int nodeId, Held record) in _deleted.Where(one => !kept.Contains(one.Record)).Take(1))
        {
            violations.Add(Property, $"node {nodeId} has cut {record}");
        }
    }

    public int CountLost(IReadOnlyList<ClusterMachine> machines) => Acknowledged().Except(OfLeaders(machines)).Count();

    private static HashSet<Held> OfLeaders(IReadOnlyList<ClusterMachine> machines) =>
    [
        .. machines.SelectMany(machine => machine.Partitions).Where(partition => partition.View.IsLeader)
            .SelectMany(partition => Read(partition.Log, partition.Log.LogStartOffset)),
    ];

    private static List<Held> Read(PartitionLog log, long from)
    {
        List<Held> records = [];
        LogBatches.Visit(log, from, log.LogEndOffset, batch => records.AddRange(
            RecordTexts.Of(batch).Select(one => new Held(log.TopicPartition.Partition, one.Offset, one.Value))));
        return records;
    }

    private IEnumerable<Held> Acknowledged() => history.Operations.Sent
        .Where(sent => sent.Result == ObservedResult.Succeeded && sent.IsDurable)
        .Select(sent => new Held(sent.Partition.Partition, sent.Offset!.Value, sent.Value));

    private sealed record Held(int Partition, long Offset, string Value);

    private sealed class Seen
    {
        public List<Held> Records { get; set; } = [];

        public long End { get; set; }

        public int Cuts { get; set; }
    }
}
