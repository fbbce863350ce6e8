namespace KRaftSharp.Broker.Replication.Core;

/// <summary>A leader's knowledge of one follower: how far its log reaches, and when it was last caught up. Owned by the
/// partition's strand.</summary>
/// <remarks><see cref="ReplicationState"/> derives the high watermark and the ISR from it. A follower is caught up when
/// it asks for the leader's log end, or for the end as it was at the follower's previous fetch.</remarks>
internal sealed class ReplicaProgress(int id)
{
    private const long Unknown = -1;
    private const int StuckMs = 2000;

    // The leader's log end at the time _lastFetchMs. A later fetch that reaches this offset proves that the follower
    // had everything as of that time, and so moves _lastCaughtUpMs there. Without a time, the offset proves nothing.
    private long _leaderEndAtLastFetch = Unknown;
    private long? _lastFetchMs;

    // Only rises, until a new epoch or a restart of the follower resets it.
    private long? _lastCaughtUpMs;

    public int Id => id;

    /// <summary>The offset after the last record that the replica is known to hold; -1 when not known.</summary>
    /// <remarks>It can fall, because a delayed fetch can arrive after a newer one. That is safe, since the high
    /// watermark never follows it down.</remarks>
    public long LogEndOffset { get; private set; } = Unknown;

    public long LogStartOffset { get; private set; } = Unknown;

    /// <summary>The broker epoch of the last fetch, or null if none came since this node became leader.</summary>
    public long? BrokerEpoch { get; private set; }

    /// <summary>True if the follower is behind, and asks for the same offset again after at least two seconds, as it
    /// does when its disk is full. If it is outside the ISR, the high watermark then stops waiting for it, however
    /// recently it was caught up.</summary>
    public bool IsStuck { get; private set; }

    /// <summary>The time of the last fetch with a new offset.</summary>
    public long MovedAtMs { get; private set; }

    /// <summary>The time at which the leader epoch began on this node.</summary>
    public long EpochStartMs { get; private set; }

    /// <summary>The last leader epoch that this follower has named in a fetch, if it was newer than this node's own. It
    /// shows <c>LeaderLease</c> that there is a newer leader. Written by any thread.</summary>
    public int NamedEpoch { get; set; } = -1;

    /// <summary>The time until which the follower counts as slow, because its broker has reported that its disk flushes
    /// far more slowly than this one. Written by any thread.</summary>
    public long SlowUntilMs { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } =
        long.MinValue;

    public bool IsSlow => _lastFetchMs < SlowUntilMs;

    /// <summary>Starts a new leader epoch. An ISR member counts as caught up until the lag time has passed.</summary>
    /// <param name="isNewLeader">False if this node was already the leader. The known offsets then stay valid.</param>
    public void Reset(long nowMs, long leaderEndOffset, bool isNewLeader, bool isInSync)
    {
        EpochStartMs = nowMs;
        _lastCaughtUpMs = isInSync ? nowMs : null;
        if (isNewLeader)
        {
            LogEndOffset = Unknown;
            LogStartOffset = Unknown;
            BrokerEpoch = null;
            _leaderEndAtLastFetch = Unknown;
            _lastFetchMs = null;
        }
        else
        {
            _leaderEndAtLastFetch = leaderEndOffset;
            _lastFetchMs = isInSync ? nowMs : null;
        }
    }

    /// <summary>Records a fetch. Returns false if its broker epoch is stale.</summary>
    public bool TryUpdate(in FollowerFetch fetch, long leaderEndOffset)
    {
        if (BrokerEpoch is { } known && known > fetch.BrokerEpoch && fetch.BrokerEpoch != -1)
        {
            return false;
        }

        // The follower's broker has restarted, and can have a backlog or an empty disk. So it no longer counts as
        // caught up. In Kafka it still does, and producers wait for it until the lag time ends.
        if (BrokerEpoch is >= 0 && fetch.BrokerEpoch > BrokerEpoch)
        {
            (_lastCaughtUpMs, _lastFetchMs) = (null, null);
        }

        IsStuck = fetch.FetchOffset == LogEndOffset && LogEndOffset < leaderEndOffset
            && (IsStuck || fetch.TimeMs - _lastFetchMs >= StuckMs);

        // Under constant writes a follower never reaches the log end. It counts as caught up if it reaches the log end
        // as of its previous fetch.
        if (fetch.FetchOffset >= leaderEndOffset)
        {
            _lastCaughtUpMs = Later(_lastCaughtUpMs, fetch.TimeMs);
        }
        else if (_leaderEndAtLastFetch != Unknown && fetch.FetchOffset >= _leaderEndAtLastFetch)
        {
            _lastCaughtUpMs = Later(_lastCaughtUpMs, _lastFetchMs);
        }

        MovedAtMs = fetch.FetchOffset == LogEndOffset ? MovedAtMs : fetch.TimeMs;
        LogEndOffset = fetch.FetchOffset;
        LogStartOffset = fetch.LogStartOffset;
        BrokerEpoch = fetch.BrokerEpoch;
        _leaderEndAtLastFetch = Math.Max(_leaderEndAtLastFetch, leaderEndOffset);
        _lastFetchMs = fetch.TimeMs;
        return true;
    }

    public bool IsCaughtUp(long leaderEndOffset, long nowMs, long lagTimeMaxMs) =>
        LogEndOffset == leaderEndOffset || (_lastCaughtUpMs is { } at && nowMs - at <= lagTimeMaxMs);

    private static long? Later(long? left, long? right) =>
        left is { } a && right is { } b ? Math.Max(a, b) : left ?? right;
}
