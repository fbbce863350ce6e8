using KRaftSharp.Broker.Replication.Core;

namespace KRaftSharp.Broker.Replication.Partitions;

// The members that other threads use while the strand waits for a disk that hangs. DiskMonitor explains the mechanism.
public sealed partial class Partition
{
    private volatile int _flushSteps; // odd while a flush is at the disk
    private volatile ReplicaView? _replacedView;

    /// <summary>The log directory that holds the folder of this replica.</summary>
    internal string LogDirectory => field ??= Log.Directory[..Math.Max(0, Log.Directory.LastIndexOf('/'))];

    /// <inheritdoc cref="Protocol.Scheduling.Strand.RunningCallback"/>
    internal int? RunningCallback => _strand.RunningCallback;

    /// <summary>A number that identifies the flush that is running now, or null if there is none. If the disk monitor
    /// keeps seeing the same number, that flush hangs.</summary>
    internal int? RunningFlush => _flushSteps is var steps && (steps & 1) == 1 ? steps : null;

    /// <summary>True if this replica has offered to give up its leadership. The next leader may lack the records that
    /// are written now, so they must not be acknowledged. On the strand.</summary>
    internal bool HasResigned => _state.LeaderEpoch <= Fitness.ResignedEpoch;

    /// <summary>Shows a newer leader to requests, although the strand cannot apply the metadata yet.</summary>
    internal void ShowLeader(int leaderId, int leaderEpoch)
    {
        _replacedView = _view with
        {
            Role = PartitionRole.Follower,
            LeaderId = leaderId,
            LeaderEpoch = leaderEpoch,
            EpochStartOffset = 0,
            Followers = [],
        };

        // The caller watches the disks. It wakes no fetch, because that could read from the disk that hangs.
        Consumers.Mark();
        Followers.Mark();
    }

    /// <summary>Starts or stops fetching as <see cref="Fitness"/> demands, once the strand is free.</summary>
    internal void RefreshFetching() => _strand.Post(() => Fitness.SteerFetching(_state, restarts: true));

    private ReplicaView Newest(ReplicaView view) =>
        _replacedView is { } replaced && replaced.LeaderEpoch > view.LeaderEpoch && view.Role != PartitionRole.None
            ? replaced
            : view;
}
