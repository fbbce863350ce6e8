using KRaftSharp.Broker.Replication.Waiting;

namespace KRaftSharp.Broker.Replication.Partitions;

// The ways in which other components run their work on the strand.
public sealed partial class Partition
{
    /// <summary>Runs an action that uses files without a flush, and so never on a socket thread.</summary>
    internal void Post(Action action) => _strand.PostSlow(action);

    /// <summary>Runs an action that may flush. Appends wait for it, so do not use it on a leader that takes
    /// writes.</summary>
    internal void PostFlushing(Action action) => _strand.PostFlushing(action);

    /// <summary>Runs an action that does not use the disk.</summary>
    internal void Inspect(Action action) => _strand.Post(action);

    /// <inheritdoc cref="Core.ReplicationState.TryForget"/>
    internal Task<bool> ForgetFollowerAsync(int replicaId, int leaderEpoch)
    {
        TaskCompletionSource<bool> done = new();
        _strand.Post(() =>
            done.SetResult(_state.LeaderEpoch == leaderEpoch && _state.TryForget(replicaId, _services.NowMs)));
        return done.Task;
    }

    /// <summary>Changes the state of this replica's repair, and then starts or stops the fetching as the new state
    /// demands.</summary>
    internal void ChangeRepair(Func<RepairState, RepairState> change, Action? changed = null) => _strand.Post(() =>
    {
        Fitness.SetRepair(change(Fitness.Repair), _state);
        changed?.Invoke();
    });

    /// <summary>Records the progress of a validated follower fetch.</summary>
    internal void Fetched(FollowerUpdate update)
    {
        if (!_strand.TryRun(
            static (partition, update) => ((Partition)partition!).OnFetched((FollowerUpdate)update!), this, update))
        {
            _strand.Post(
                static (partition, update) => ((Partition)partition!).OnFetchedLate((FollowerUpdate)update!),
                this, update);
        }
    }

    /// <summary>Applies this partition's part of a fetch response.</summary>
    internal void Follow(IFollowerStep step)
    {
        if (step.MayFlush)
        {
            PostFlushing(step);
        }
        else
        {
            _strand.Post(
                static (partition, step) => ((IFollowerStep)step!).Run(((Partition)partition!)._state), this, step);
        }
    }

    // Handles a follower's progress that had to be queued, because the strand was busy, maybe in a write that hangs.
    // The fetch has not waited for this partition, and may have closed its wake scope already. So open a new one.
    private void OnFetchedLate(FollowerUpdate update)
    {
        using WakeScope wakes = _services.OpenWakes();
        OnFetched(update with { Wakes = wakes });
    }

    // This is a separate method so that the caller does not allocate the closure for an ordinary append, which does not
    // need it.
    private void PostFlushing(IFollowerStep step) => PostFlushing(() => step.Run(_state));
}
