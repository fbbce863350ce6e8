using KRaftSharp.History;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Stalls;

/// <summary>Checks which partitions one hanging disk stops, for how long, and which leaders it moves.</summary>
internal sealed class StallChecker(
    SimWorld world, IReadOnlyList<ClusterMachine> machines, PartitionWriters writers, Fault fault)
{
    public const int TakenBackWithinMs = 15_000;

    private const int OthersStopMs = 4000;
    private const int OwnStopMs = 9000;

    // A write that began during the fault returns after it, and its effects follow.
    private const int SettledMs = 3000;

    private readonly Dictionary<PartitionId, PartitionRegistration> _before = [];
    private readonly Dictionary<PartitionId, int[]> _hanging = [];

    /// <summary>True with flush.messages=1.</summary>
    public bool NeedsFlushes { get; init; }

    private bool IsHelpless =>
        fault.Kind is FaultKind.HangingAllNodes or FaultKind.HangingFolderEverywhere or FaultKind.SlowWrites;

    private MetadataImage Image =>
        machines.Select(machine => machine.Image).MaxBy(image => image?.Provenance.EndOffset)!;

    /// <summary>Must be called just before the fault.</summary>
    public void Start()
    {
        foreach (PartitionId id in writers.Partitions)
        {
            _before[id] = Now(id);
        }

        world.After(2, FindHanging);
        world.After(fault.DurationMs, CheckStops);
        world.After(fault.DurationMs + SettledMs, CheckMoves);
        world.After(fault.DurationMs + TakenBackWithinMs, CheckReturn);
    }

    private PartitionRegistration Now(PartitionId id) => Image.Topics.Partition(id.Topic, id.Partition)!;

    private void FindHanging()
    {
        foreach (PartitionId id in writers.Partitions)
        {
            _hanging[id] =
            [
                .. from machine in machines
                   from replica in machine.Partitions
                   where replica.TopicPartition.Topic == id.Topic && replica.TopicPartition.Partition == id.Partition
                       && machine.Disk.Hang?.WaitMs(replica.Log.Directory + "/0.log", NeedsFlushes, fault.AtMs) > 0
                   select machine.Id,
            ];
        }
    }

    private void CheckStops()
    {
        foreach ((PartitionId id, int[] hanging) in _hanging)
        {
            long stopMs = writers.LongestStopMs(id, fault.AtMs);
            string What() => $"{id} took no record for {stopMs} ms; it hangs on [{string.Join(',', hanging)}]";
            world.Violations.Require(
                hanging.Length > 0 || stopMs <= OthersStopMs, "a hanging disk stops only its own partitions", What);
            world.Violations.Require(
                IsHelpless || stopMs <= OwnStopMs, "a disk that hangs on one node stops no partition for long", What);
        }
    }

    private void CheckMoves()
    {
        foreach ((PartitionId id, PartitionRegistration before) in _before)
        {
            int moves = Now(id).LeaderEpoch - before.LeaderEpoch;
            string What() => $"{id} went from {before} to {Now(id)}";
            world.Violations.Require(
                !IsHelpless || moves == 0, "a disk that is slow, or hangs on all nodes, moves no leader", What);
            world.Violations.Require(
                moves <= (_hanging[id].Contains(before.Leader) ? 1 : 0),
                "a hanging disk moves only its own leaders, once", What);
        }
    }

    private void CheckReturn()
    {
        foreach ((PartitionId id, PartitionRegistration before) in _before)
        {
            world.Violations.Require(
                Now(id).Leader == before.Leader, "a leader takes its partitions back when its disk works",
                () => $"{id} is {Now(id)}, was {before}");
        }
    }
}
