using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Tests.Property.Simulation.Checkers;
using KRaftSharp.Tests.Property.Simulation.Stories;

namespace KRaftSharp.Tests.Property.Simulation.Cluster;

/// <summary>Inspects a node's replicas after each event: changed offsets and epochs, newly committed batches, and
/// truncations.</summary>
internal sealed class PartitionProbe(PartitionChecker offsets, CommittedLogChecker logs, Violations violations)
{
    public IReplicaObserver? Observer { get; init; }

    public PartitionNarrator? Narrator { get; init; }

    private readonly Dictionary<(int NodeId, string Partition), Seen> _seen = [];

    /// <summary>The end of the cleanings that closed logs had begun. A stop can come after the swap of a segment, and
    /// before the checkpoint that tells the next life of it.</summary>
    private readonly Dictionary<string, long> _formerCleanings = [];

    /// <summary>The replicas of each node at the last inspection, with their observed state.</summary>
    private readonly Dictionary<int, (IReadOnlyList<Partition> Replicas, Seen[] Seen)> _current = [];

    public void Inspect(ClusterMachine machine, IReadOnlyList<Partition> replicas)
    {
        if (!_current.TryGetValue(machine.Id, out var current) || !ReferenceEquals(current.Replicas, replicas))
        {
            current = (replicas, [.. replicas.Select(partition => SeenOf(machine, partition))]);
            _current[machine.Id] = current;
        }

        for (int i = 0; i < current.Seen.Length; i++)
        {
            Seen seen = current.Seen[i];
            Partition partition = replicas[i];
            if (seen.IsAsBefore(partition))
            {
                continue;
            }

            string name = seen.Name;
            TakeTruncation(machine, partition, name, seen);
            TakeAppends(machine, partition, name, seen);
            Observer?.Changed(machine, partition);
            offsets.Check(new PartitionView(
                machine.Id, machine.Life, name, seen.View!.IsLeader, seen.View.LeaderEpoch, seen.LogStart,
                seen.HighWatermark, seen.LogEnd)
            {
                Isr = seen.View.Isr,
                FlushedEnd = partition.Log.Options.FlushMessages == 1 ? seen.Flushed : long.MaxValue,
            });
        }

        Observer?.OnInspected(machine);
    }

    /// <summary>True if any replica was compacted beyond the offset.</summary>
    public bool IsCompacted(string partition, long offset) => _formerCleanings.GetValueOrDefault(partition) > offset
        || _seen.Values.Any(seen => seen.Name == partition && seen.Log.CleanedTo > offset);

    /// <summary>Returns a replica's last observed log end offset, or -1.</summary>
    public long LogEndOf(int nodeId, string partition) =>
        _seen.TryGetValue((nodeId, partition), out Seen? seen) ? seen.LogEnd : -1;

    public static string NameOf(Partition partition) => $"{partition.TopicId}-{partition.TopicPartition.Partition}";

    private Seen SeenOf(ClusterMachine machine, Partition partition)
    {
        string name = NameOf(partition);
        if (!_seen.TryGetValue((machine.Id, name), out Seen? seen) || seen.Life != machine.Life
            || seen.Log != partition.Log)
        {
            _formerCleanings[name] = Math.Max(_formerCleanings.GetValueOrDefault(name), seen?.Log.CompactedEnd() ?? 0);

            // A replica that was moved away and back also starts empty.
            seen = new Seen(name, machine.Life, partition.Log);
            _seen[(machine.Id, name)] = seen;
        }

        return seen;
    }

    private void TakeTruncation(ClusterMachine machine, Partition partition, string name, Seen seen)
    {
        PartitionLog log = seen.Log;
        if (seen.Batches.Count > 0 && seen.Batches[^1].LastOffset >= log.LogEndOffset)
        {
            Narrator?.OnTruncated(machine.Id, partition, log.LogEndOffset);
        }

        while (seen.Batches.Count > 0 && seen.Batches[^1].LastOffset >= log.LogEndOffset)
        {
            CommittedBatch gone = seen.Batches[^1];
            seen.Batches.RemoveAt(seen.Batches.Count - 1);
            violations.Require(
                !logs.IsCommitted(name, gone),
                "a follower truncates to the epoch's end, never below what was committed",
                () => $"node {machine.Id} truncates {name} to {log.LogEndOffset} and loses {gone}");
            seen.CheckedTo = Math.Min(seen.CheckedTo, gone.BaseOffset);
        }
    }

    private void TakeAppends(ClusterMachine machine, Partition partition, string name, Seen seen)
    {
        PartitionLog log = partition.Log;
        seen.Batches.RemoveRange(0, seen.Batches.TakeWhile(batch => batch.LastOffset < log.LogStartOffset).Count());
        long from = seen.Batches.Count > 0 ? seen.Batches[^1].LastOffset + 1 : log.LogStartOffset;
        LogBatches.Visit(log, from, log.LogEndOffset, batch =>
        {
            seen.Batches.Add(new CommittedBatch(
                batch.BaseOffset, batch.LastOffset, batch.PartitionLeaderEpoch, batch.Crc));
            Narrator?.OnAppended(machine.Id, partition, batch);
            Observer?.Appended(machine, partition, batch);
        });
        if (log.HighWatermark <= seen.CheckedTo)
        {
            return;
        }

        int first = seen.Batches.Count;
        while (first > 0 && seen.Batches[first - 1].LastOffset >= seen.CheckedTo)
        {
            first--;
        }

        logs.Check(name, machine.Id,
            seen.Batches.Skip(first).TakeWhile(batch => batch.LastOffset < log.HighWatermark));
        seen.CheckedTo = log.HighWatermark;
    }

    private sealed class Seen(string name, int life, PartitionLog log)
    {
        public string Name => name;

        public int Life => life;

        public PartitionLog Log => log;

        public ReplicaView? View { get; private set; }

        public long LogStart { get; private set; }

        public long HighWatermark { get; private set; }

        public long LogEnd { get; private set; } = -1;

        public long Flushed { get; private set; }

        /// <summary>The batches read from the log so far.</summary>
        public List<CommittedBatch> Batches { get; } = [];

        /// <summary>The offset up to which the batches were compared with the committed log.</summary>
        public long CheckedTo { get; set; }

        public bool IsAsBefore(Partition partition)
        {
            if (ReferenceEquals(View, partition.View) && LogStart == log.LogStartOffset
                && HighWatermark == log.HighWatermark && LogEnd == log.LogEndOffset && Flushed == log.RecoveryPoint)
            {
                return true;
            }

            View = partition.View;
            LogStart = log.LogStartOffset;
            HighWatermark = log.HighWatermark;
            LogEnd = log.LogEndOffset;
            Flushed = log.RecoveryPoint;
            return false;
        }
    }
}
