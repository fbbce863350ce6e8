using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Tiering;

/// <summary>Gives each node its way to the store, and injects the faults of tiered storage.</summary>
internal sealed class TierFaults
{
    private static readonly (int Min, int Max) UsualDelayMs = (2, 80);

    private readonly SimWorld _world;
    private readonly IReadOnlyList<ClusterMachine> _machines;
    private readonly ClusterFaults _roles;
    private readonly StoreFaults[] _stores;
    private readonly LostObjects _lost;
    private bool _isHealed;

    public TierFaults(
        SimWorld world, IReadOnlyList<ClusterMachine> machines, ClusterFaults roles, MemoryStore store,
        LostObjects lost)
    {
        (_world, _machines, _roles, _lost) = (world, machines, roles, lost);
        _stores = [.. machines.Select(_ => new StoreFaults { DelayMs = UsualDelayMs })];
        foreach (ClusterMachine machine in machines)
        {
            machine.NewStore = process =>
                new FaultyStore(store, process.Time, process.Rng.Fork()) { Faults = _stores[machine.Id] };
        }
    }

    public static bool Covers(FaultKind kind) =>
        kind is (>= FaultKind.StoreOutage and <= FaultKind.LoseBranch) or FaultKind.LoseObjects;

    /// <param name="unclean">The topics that can lose a branch.</param>
    public void Schedule(IEnumerable<Fault> faults, IReadOnlyList<TieredTopic> unclean)
    {
        foreach (Fault fault in faults)
        {
            Prng random = FaultInjector.RandomOf(_world, fault);
            _world.After(fault.AtMs, () => Strike(fault, random, unclean[random.Below(unclean.Count)]));
        }
    }

    public void HealAll()
    {
        _isHealed = true;
        Array.ForEach(_stores, Heal);
    }

    private static void Heal(StoreFaults store)
    {
        store.Heal();
        store.DelayMs = UsualDelayMs;
    }

    private void Strike(Fault fault, Prng random, TieredTopic unclean)
    {
        _world.CountFault(fault.Kind);
        _world.Say("fault", $"{fault.Kind} of {fault.Target} for {fault.DurationMs} ms");
        if (fault.Kind == FaultKind.LoseBranch)
        {
            LoseBranch(unclean, fault.DurationMs, random);
            return;
        }

        if (fault.Kind == FaultKind.KillAtStoreCall)
        {
            KillAtCall(random.Below(2) == 0 ? StoreCall.Write : StoreCall.Delete, fault.DurationMs);
            return;
        }

        if (fault.Kind == FaultKind.LoseObjects)
        {
            LoseObjects(_world.Scheduler.NowMs + fault.DurationMs, random);
            return;
        }

        // A role stands for all nodes.
        StoreFaults[] hit = fault.Target < Target.ActiveController ? [_stores[(int)fault.Target]] : _stores;
        foreach (StoreFaults store in hit)
        {
            Spoil(store, fault.Kind, random);
            _world.After(fault.DurationMs, () => Heal(store));
        }
    }

    private static void Spoil(StoreFaults store, FaultKind kind, Prng random)
    {
        switch (kind)
        {
            case FaultKind.StoreOutage:
                store.Outage = (ObjectStoreError)random.Below((int)ObjectStoreError.NoStore + 1);
                break;
            case FaultKind.SlowStore:
                store.DelayMs = (100, 3000);
                break;
            default:
                (store.ErrorShare, store.LostShare, store.LateShare) = (0.1, 0.15, 0.15);
                break;
        }
    }

    private void KillAtCall(StoreCall wanted, int downMs)
    {
        foreach (ClusterMachine machine in _machines)
        {
            _stores[machine.Id].Before = (call, _) =>
            {
                if (call == wanted)
                {
                    Array.ForEach(_stores, store => store.Before = null);
                    _world.After(0, () => Kill(machine, downMs));
                }

                return Task.CompletedTask;
            };
        }
    }

    // At the end of the upload, because a replica that has just seen the objects may drop its segment.
    private void LoseObjects(long endMs, Prng random) => Array.ForEach(_stores, store => store.After = (call, key) =>
    {
        if (!_isHealed && _world.Scheduler.NowMs < endMs && call == StoreCall.Write
            && key.EndsWith(ObjectNames.Manifest, StringComparison.Ordinal)
            && ObjectNames.TryParse(key, "", out ObjectName name) && random.Below(2) == 0)
        {
            _world.Say("fault", $"loses an object beside {key}");
            _lost.Lose(name, random);
        }

        return Task.CompletedTask;
    });

    private void LoseBranch(TieredTopic topic, int durationMs, Prng random)
    {
        if (_roles.Newest?.Topics.TryGet(topic.Name, out TopicImage? image) != true
            || image!.Partitions[0] is not { HasLeader: true } partition)
        {
            return;
        }

        ClusterMachine follower = _machines[partition.Replicas.First(id => id != partition.Leader)];
        Kill(follower, durationMs);
        _world.After(durationMs - 1, () => Kill(_machines[partition.Leader], random.Between(1000, 6000)));
    }

    private void Kill(ClusterMachine machine, int downMs)
    {
        if (!_isHealed && !_roles.IsRecovering && machine.IsRunning)
        {
            machine.KillProcess();
            _world.After(downMs, machine.Start);
        }
    }
}
