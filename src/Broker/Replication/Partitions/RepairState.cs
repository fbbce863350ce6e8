using KRaftSharp.Log;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>All that the attempts to repair a replica have left. Only the partition's strand replaces it.</summary>
internal sealed record RepairState
{
    public static RepairState None { get; } = new();

    /// <summary>Null if the replica may stay in the ISR, as when no other one could do better.</summary>
    public StepBackCause? Cause { get; init; }

    /// <summary>The replica that has sent the damaged records, if any has.</summary>
    public int? Holder { get; init; }

    public RepairObstacle? Obstacle { get; init; }

    /// <summary>The damage before the last attempt.</summary>
    public IReadOnlyList<DamagedRange> Tried { get; init; } = [];

    /// <summary>The offsets that an accepted loss would give up, if no copy of them exists.</summary>
    public IReadOnlyList<(long First, long End)>? Unavailable { get; init; }

    /// <summary>The high watermark before the copy was given up. Below it, the replica must not be in the ISR.
    /// </summary>
    public long CommittedEnd { get; init; }

    /// <summary>The pause after the last attempt, or 0 if that has met no obstacle.</summary>
    public int PauseMs { get; init; }

    public long NextAttemptMs { get; init; } = long.MinValue;

    public bool HasTried(IReadOnlyList<DamagedRange> damage) => Tried.SequenceEqual(damage);
}
