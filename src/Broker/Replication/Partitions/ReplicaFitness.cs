using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Knows why a replica must step back, and applies the rules of that <see cref="StepBackCause"/>: whether it
/// fetches, and whether it may leave the ISR. Any thread, except where it steers the fetching.</summary>
/// <remarks>A replica with a hanging, full or corrupt disk would hold up its partition. So it steps back: it asks the
/// controller to take it out of the ISR, and to elect another leader if it leads. <c>Withdrawals</c> sends that
/// request. A follower returns to the ISR by fetching, so this class also stops the fetching while the replica should
/// stay out. See "A replica that steps back" in docs/internals/broker.md.</remarks>
internal sealed class ReplicaFitness(Partition partition)
{
    private static readonly TimeSpan FullDiskPause = TimeSpan.FromSeconds(3);

    private volatile bool _isHanging;
    private volatile int _resignedEpoch = -1;
    private volatile int _pausedEpoch = -1;
    private volatile RepairState _repair = RepairState.None;
    private ITimer? _pause;
    private volatile bool _isFetching;
    private bool _wasInSync;

    /// <summary>True while the disk hangs. After a change, call <see cref="Partition.RefreshFetching"/> on a thread
    /// that may block.</summary>
    public bool IsHanging { get => _isHanging; set => _isHanging = value; }

    /// <summary>The leader epoch that this replica is giving up or has given up, or -1.</summary>
    public int ResignedEpoch { get => _resignedEpoch; set => _resignedEpoch = value; }

    /// <summary>The gravest cause to leave the ISR, or null.</summary>
    public StepBackCause? Cause =>
        _isHanging ? StepBackCause.Hanging : _repair.Cause ?? (partition.Space.IsBlocking ? StepBackCause.Full : null);

    /// <summary>The bytes that this replica has received while it was catching up, since it last asked for a flush. On
    /// the partition's strand.</summary>
    public long CopiedBytes { get; set; }

    public RepairState Repair => _repair;

    public bool IsFetching => _isFetching;

    private int BrokerId => partition.Services.Options.BrokerId;

    public long TakeCopiedBytes()
    {
        long bytes = CopiedBytes;
        CopiedBytes = 0;
        return bytes;
    }

    /// <summary>Replaces the state of the repair, and starts or stops the fetching to match it. On the partition's
    /// strand.</summary>
    public void SetRepair(RepairState repair, ReplicationState state)
    {
        _repair = repair;
        SteerFetching(state);
    }

    /// <summary>Returns the replicas that may take over from this one, for a cause that does not block its writes. For
    /// a leader whose damaged records another broker has sent, that is this broker alone. Otherwise it is all other
    /// members of the ISR.</summary>
    public List<int> Successors(ReplicaView view) =>
        view.IsLeader && _repair.Holder is { } holder ? [holder] : [.. view.Isr.Where(id => id != BrokerId)];

    /// <summary>True if enough of these successors are in sync for min.insync.replicas, so that the replica may leave
    /// the ISR. For a cause that does not leave this question to the controller.</summary>
    public bool CanLeave(StepBackCause cause, ReplicaView view, IReadOnlyList<int> successors)
    {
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
            // The leader may wait for this replica to confirm a DeleteRecords. Save the log start now, so that the
            // first fetch after the pause can confirm it.
            partition.Services.LogStarts.Save(partition, static _ => { });
        }
    }

    /// <summary>Starts or stops the fetching of a follower. On the partition's strand.</summary>
    /// <param name="restarts">True to pass the partition to a fetcher again even if it is already fetching, as after a
    /// change of the leader.</param>
    public void SteerFetching(ReplicationState state, bool restarts = false)
    {
        bool isInSync = state.Isr.Contains(BrokerId);

        // Every cause can forbid fetching, not only the gravest one. The rule for a full disk is always asked, because
        // its pause goes on after the cause has ended.
        bool fetches = state is { Role: PartitionRole.Follower, LeaderId: >= 0 }
            && Allows(_isHanging ? StepBackCause.Hanging : null, state) && Allows(_repair.Cause, state)
            && Allows(StepBackCause.Full, state);
        if (!fetches)
        {
            StopFetching();
        }
        else if (restarts || !_isFetching || isInSync != _wasInSync)
        {
            (_isFetching, _wasInSync) = (true, isInSync);
            partition.Services.Fetchers.Follow(partition, state.LeaderId, state.LeaderEpoch, isInSync);
        }
    }

    /// <summary>Moves a follower that has reached the high watermark to the fetchers of the ISR. On the strand.
    /// </summary>
    /// <remarks>From the follower's next fetch on, the leader makes producers wait for it, so that it can join the ISR.
    /// Its fetches must then no longer share a request with old records.</remarks>
    public void OnCaughtUp(ReplicationState state)
    {
        if (_isFetching)
        {
            partition.Services.Fetchers.Follow(partition, state.LeaderId, state.LeaderEpoch, isInSync: true);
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
}
