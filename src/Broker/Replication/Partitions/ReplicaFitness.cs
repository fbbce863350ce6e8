using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Knows why a replica must step back, and applies the rules of that <see cref="StepBackCause"/>: whether it
/// fetches, and whether it may leave the ISR. Any thread, except where it steers the fetching.</summary>
internal sealed class ReplicaFitness(Partition partition)
{
    private static readonly TimeSpan FullDiskPause = TimeSpan.FromSeconds(3);

    private volatile bool _isHanging;
    private volatile int _resignedEpoch = -1;
    private volatile int _pausedEpoch = -1;
    private volatile Damage? _damage;
    private volatile ProofStage _proof;
    private ITimer? _pause;
    private bool _isFetching;

    /// <summary>True while the disk hangs. After a change, call <see cref="Partition.RefreshFetching"/> on a thread
    /// that may block.</summary>
    public bool IsHanging { get => _isHanging; set => _isHanging = value; }

    /// <summary>The leader epoch that this replica is giving up or has given up, or -1.</summary>
    public int ResignedEpoch { get => _resignedEpoch; set => _resignedEpoch = value; }

    /// <summary>The gravest cause to leave the ISR, or null.</summary>
    public StepBackCause? Cause =>
        _isHanging ? StepBackCause.Hanging : _damage?.Cause ?? (partition.Space.IsBlocking ? StepBackCause.Full : null);

    /// <summary>True if the replica has a doubt, and enough records for the comparison that can clear it.</summary>
    public bool AwaitsProof => partition.Log.Doubt is not null
        && (_proof != ProofStage.CatchingUp || partition.View.Isr.Contains(BrokerId));

    /// <summary>True from a comparison until the replica is in the ISR. The gaps of a mirror would otherwise raise a
    /// new doubt before it can join.</summary>
    public bool IsProven => _proof == ProofStage.Proven;

    private int BrokerId => partition.Services.Options.BrokerId;

    /// <summary>Notes what a repair has found.</summary>
    /// <param name="cause">Null if the damage is gone, or no other replica could do better.</param>
    /// <param name="holder">The replica that has sent the damaged records, if any has.</param>
    public void SetDamage(StepBackCause? cause, int? holder = null)
    {
        StepBackCause? before = _damage?.Cause;
        _damage = cause is null ? null : new Damage(cause, holder);
        if (cause != before)
        {
            partition.RefreshFetching();
        }
    }

    /// <summary>Lets a replica with a doubt fetch on: to join the ISR, or to get the records that a comparison needs.
    /// </summary>
    public void EndProof(bool isProven)
    {
        _proof = isProven ? ProofStage.Proven : ProofStage.CatchingUp;
        partition.RefreshFetching();
    }

    /// <summary>Stops a replica with a doubt just before the fetch that would put it into the ISR. On the partition's
    /// strand, after each response.</summary>
    public void OnFetched(ReplicationState state, bool isCaughtUp)
    {
        if (partition.Log.Doubt is not null)
        {
            _proof = isCaughtUp ? ProofStage.Due : ProofStage.CatchingUp;
            SteerFetching(state);
        }
    }

    /// <summary>Returns the replicas that may lead in place of one that can write.</summary>
    public List<int> Successors(ReplicaView view) =>
        view.IsLeader && _damage?.Holder is { } holder ? [holder] : [.. view.Isr.Where(id => id != BrokerId)];

    /// <summary>True if it helps to leave the ISR to these replicas.</summary>
    public bool CanLeave(StepBackCause cause, ReplicaView view, IReadOnlyList<int> successors)
    {
        if (cause.KeepsMinIsr == MinIsrRule.LeftToController)
        {
            return successors.Count > 0;
        }

        int needed = cause.KeepsMinIsr == MinIsrRule.AsFollower && view.IsLeader ? 1 : partition.MinIsr;
        return view.Isr.Contains(BrokerId) && IsrRules.CanSpare(successors.Where(view.Isr.Contains), BrokerId, needed);
    }

    /// <summary>Notes that a follower had no room for a response. On the partition's strand.</summary>
    public void OnNoRoom(ReplicationState state)
    {
        _pausedEpoch = state.LeaderEpoch;
        _pause?.Dispose();
        _pause = partition.Services.Time.CreateTimer(
            _ =>
            {
                _pausedEpoch = -1;
                partition.RefreshFetching();
            },
            null, FullDiskPause, Timeout.InfiniteTimeSpan);
        SteerFetching(state);
        if (partition.Log.DurableStartOffset < partition.Log.LogStartOffset)
        {
            // So that the fetch after the pause confirms a deletion.
            partition.Services.LogStarts.Save(partition, static _ => { });
        }
    }

    /// <summary>Starts or stops the fetching of a follower. On the partition's strand.</summary>
    /// <param name="restarts">True if it needs a fetcher anew, even if it was fetching.</param>
    public void SteerFetching(ReplicationState state, bool restarts = false)
    {
        bool isInSync = state.Isr.Contains(BrokerId);
        _proof = isInSync && IsProven ? ProofStage.Due : _proof;

        // All causes count, not only the gravest. The pause of a full disk outlasts its refusal.
        bool fetches = state is { Role: PartitionRole.Follower, LeaderId: >= 0 }
            && Allows(_isHanging ? StepBackCause.Hanging : null, state) && Allows(_damage?.Cause, state)
            && Allows(StepBackCause.Full, state)
            && (isInSync || _proof == ProofStage.CatchingUp || partition.Log.Doubt is null);
        if (!fetches)
        {
            StopFetching();
        }
        else if (restarts || !_isFetching)
        {
            _isFetching = true;
            partition.Services.Fetchers.Follow(partition, state.LeaderId, state.LeaderEpoch);
        }
    }

    /// <summary>On the partition's strand.</summary>
    public void StopFetching()
    {
        if (_isFetching)
        {
            _isFetching = false;
            partition.Services.Fetchers.Unfollow(partition);
        }
    }

    private bool Allows(StepBackCause? cause, ReplicationState state) => cause?.Fetches switch
    {
        FetchRule.Never => false,
        FetchRule.WithPauses => _pausedEpoch != state.LeaderEpoch,
        FetchRule.WhileInSync => state.Isr.Contains(BrokerId),
        FetchRule.IfNeeded =>
            state.Isr.Contains(BrokerId) || !IsrRules.CanSpare(state.Isr, BrokerId, state.EffectiveMinIsr),
        _ => true,
    };

    // After a start it is Due, because the replica may have caught up before.
    private enum ProofStage
    {
        Due,
        CatchingUp,
        Proven,
    }

    private sealed record Damage(StepBackCause Cause, int? Holder);
}
