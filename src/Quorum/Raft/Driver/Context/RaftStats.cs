namespace KRaftSharp.Quorum.Raft.Driver.Context;

/// <summary>The latency and rate metrics of this replica.</summary>
/// <remarks>Written on the driver's strand; any thread may read.</remarks>
public sealed class RaftStats(TimeProvider time)
{
    private const int MaxWaiting = 1024;

    private readonly Queue<(long EndOffset, long At)> _waiting = new();
    private long _electionStart;
    private RaftRole _role;

    /// <summary>Milliseconds from a leader's append to its commit.</summary>
    public RecentStat CommitLatency { get; } = new(time);

    /// <summary>Milliseconds from the first election attempt until a leader is known.</summary>
    public RecentStat ElectionLatency { get; } = new(time);

    /// <summary>Records appended as the leader.</summary>
    public RecentStat Appends { get; } = new(time);

    /// <summary>Records fetched from the leader.</summary>
    public RecentStat Fetches { get; } = new(time);

    /// <summary>The node that has this replica's vote in the current epoch, or -1.</summary>
    public int Vote { get; private set; } = -1;

    /// <summary>The name of the current role in lower case.</summary>
    public string Role => _role.ToString().ToLowerInvariant();

    internal void SetState(RaftRole role, ElectionState election) => (_role, Vote) = (role, election.Voted?.Id ?? -1);

    internal void Appended(int records, long endOffset)
    {
        Appends.Record(records);
        // Bounds the queue while nothing commits, for example during a network partition.
        if (_waiting.Count < MaxWaiting)
        {
            _waiting.Enqueue((endOffset, time.GetTimestamp()));
        }
    }

    internal void Committed(long highWatermark)
    {
        while (_waiting.TryPeek(out (long EndOffset, long At) next) && next.EndOffset <= highWatermark)
        {
            _waiting.Dequeue();
            CommitLatency.Record(time.GetElapsedTime(next.At).TotalMilliseconds);
        }
    }

    internal void RoleChanged(RaftRole role)
    {
        if (role is RaftRole.Prospective or RaftRole.Candidate && _electionStart == 0)
        {
            _electionStart = Math.Max(1, time.GetTimestamp());
        }
    }

    internal void LeaderChanged(LeaderAndEpoch leader, int nodeId)
    {
        if (!leader.IsLeader(nodeId))
        {
            _waiting.Clear();
        }

        if (leader.LeaderId is not null && _electionStart != 0)
        {
            ElectionLatency.Record(time.GetElapsedTime(_electionStart).TotalMilliseconds);
            _electionStart = 0;
        }
    }
}
