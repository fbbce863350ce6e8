using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Silence;

/// <summary>Checks the leader changes that an outage causes, and the time that they take.</summary>
internal sealed class OutageChecker(SimWorld world, IReadOnlyList<ClusterMachine> machines, Outage outage, Fault fault)
{
    private const string OneChange = "a fault that Kafka's timeouts would ride out costs at most one leader change "
        + "for each partition of the affected node, and none elsewhere";

    private const int KilledMs = 250;
    private const int SilentMs = 2000;
    private const int ReturnMs = 1500;

    private readonly Dictionary<(Uuid, int), (int LeaderEpoch, int ChangesLeft)> _partitions = [];
    private int[] _affected = [];

    private MetadataImage Newest => machines.Select(machine => machine.Image).MaxBy(one => one?.Provenance.EndOffset)!;

    private int QuorumEpoch => machines.Max(machine => machine.Node?.Quorum.Leader.Epoch ?? 0);

    /// <summary>Starts just before the fault.</summary>
    public void Start()
    {
        ClusterMachine target = fault.Target == Target.ActiveController
            ? machines.First(machine => machine.QuorumView?.IsLeader == true)
            : machines[(int)fault.Target];
        int[] inside = [.. FirewallFaults.Inside(machines, fault.Kind, target).Select(machine => machine.Id)];
        bool isMajority = 2 * inside.Length > Newest.Cluster.Brokers.Count;
        _affected = isMajority || outage is Outage.BrokersRefuse or Outage.ControllerRefuses ? [] : inside;
        if (outage == Outage.ControllerRefuses)
        {
            int epoch = QuorumEpoch;
            RequireAfter(SilentMs, () => QuorumEpoch == epoch, "a controller whose pulses arrive is not replaced");
        }
        else if (outage == Outage.Kill)
        {
            RequireAfter(KilledMs, () => !Leads(target), "a killed broker is replaced within 250 ms");
        }
        else if (outage is Outage.OneNodeCut or Outage.PowerCut && fault.DurationMs >= SilentMs)
        {
            RequireAfter(SilentMs, () => !Leads(target), "a silent broker is replaced within 2 s");
        }

        if (outage == Outage.PowerCut)
        {
            RequireAfter(fault.DurationMs + ReturnMs, () => target.HasStarted, "a machine that returns joins at once");
        }

        CountChanges();
    }

    private bool Leads(ClusterMachine machine) =>
        Newest.Topics.ById.Values.Any(topic => topic.Partitions.Values.Any(one => one.Leader == machine.Id));

    private void RequireAfter(int delayMs, Func<bool> holds, string property) =>
        world.After(delayMs, () => world.Violations.Require(holds(), property, fault.ToString));

    // Epochs show the changes between two looks too. The return to the preferred leader is no cost of the fault.
    private void CountChanges()
    {
        foreach (TopicImage topic in Newest.Topics.ById.Values)
        {
            foreach ((int index, PartitionRegistration now) in topic.Partitions)
            {
                (int epoch, int left) = _partitions.GetValueOrDefault(
                    (topic.Id, index), (now.LeaderEpoch, _affected.Contains(now.Leader) ? 1 : 0));
                if (now.LeaderEpoch > epoch)
                {
                    left -= now.LeaderEpoch - epoch - (now.HasPreferredLeader ? 1 : 0);
                }

                _partitions[(topic.Id, index)] = (Math.Max(epoch, now.LeaderEpoch), left);
                world.Violations.Require(left >= 0, OneChange, () => $"{topic.Name}-{index}: {now}");
            }
        }

        world.After(10, CountChanges);
    }
}
