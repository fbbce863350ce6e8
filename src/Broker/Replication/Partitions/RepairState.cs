using KRaftSharp.Log;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The state of one replica's repair between two attempts. <c>ReplicaRepairs</c> makes the attempts, and
/// <see cref="ReplicaFitness"/> keeps this state. Only the partition's strand replaces it.</summary>
internal sealed record RepairState
{
    public static RepairState None { get; } = new();

    /// <summary>The reason why the replica should leave the ISR. Null if it may stay, as when no other replica has the
    /// damaged records either.</summary>
    public StepBackCause? Cause { get; init; }

    /// <summary>The broker that has sent intact copies of the damaged records, if any has. If this replica leads, that
    /// broker becomes its successor.</summary>
    public int? Holder { get; init; }

    public RepairObstacle? Obstacle { get; init; }

    /// <summary>The damage before the last attempt.</summary>
    public IReadOnlyList<DamagedRange> Tried { get; init; } = [];

    /// <summary>The ranges of offsets that the replica would give up if an operator accepted the loss, because the
    /// repair has found no copy of them. Null if that is not the case.</summary>
    public IReadOnlyList<(long First, long End)>? Unavailable { get; init; }

    /// <summary>The high watermark at the time when the replica gave up its log to copy it again. Until the new log
    /// reaches this offset, the replica must not be in the ISR.</summary>
    public long CommittedEnd { get; init; }

    /// <summary>The pause after the last attempt, or 0 if that attempt has met no obstacle.</summary>
    public int PauseMs { get; init; }

    public long NextAttemptMs { get; init; } = long.MinValue;

    public bool HasTried(IReadOnlyList<DamagedRange> damage) => Tried.SequenceEqual(damage);
}
