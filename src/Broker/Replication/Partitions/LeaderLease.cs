using System.Collections.Concurrent;
using KRaftSharp.Broker.Replication.Core;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Tells a leader that it may have been replaced without its knowledge, so that it stops acknowledging
/// records that it would truncate later. Thread-safe.</summary>
/// <remarks>The voters replace a broker that they do not hear. When it does not hear them either, it is in doubt, and
/// its in-sync followers decide: they stop fetching from a leader that has been replaced.</remarks>
internal sealed class LeaderLease
{
    // The voters respond before the metadata has caught up, so a doubt lasts about as long as Kafka's session.
    private const int DoubtTimeouts = 9;

    // An early replacement takes a timeout, perhaps an election, and the way of the news to the followers.
    private const int ReplacementTimeouts = 3;

    private readonly ConcurrentDictionary<int, Follower> _followers = new();
    private volatile Term? _term;

    /// <summary>Records the last contact with the voters. One caller at a time.</summary>
    /// <param name="contactMs">Null if the voters cannot replace this broker before its session expires.</param>
    public void Renew(long nowMs, long? contactMs, int timeoutMs)
    {
        Term? last = _term;
        if (contactMs is not { } contact)
        {
            _term = null;
        }
        else if (last is not null && last.HasLapsed(nowMs))
        {
            _term = new Term(contact, timeoutMs, last.ContactMs, nowMs + (DoubtTimeouts * (long)timeoutMs));
        }
        else
        {
            _term = new Term(contact, timeoutMs, last?.CutAtMs ?? 0, last?.DoubtUntilMs ?? long.MinValue);
        }
    }

    /// <summary>Records a follower's fetch. Returns true if a second one is needed soon.</summary>
    /// <remarks>The first fetch after a gap proves nothing, because it may have been in flight all the time.</remarks>
    public bool OnFetch(int followerId, long nowMs, int maxWaitMs)
    {
        if (_term is not { } term)
        {
            return false;
        }

        Follower follower = _followers.GetOrAdd(followerId, static _ => new Follower());
        Volatile.Write(ref follower.MaxWaitMs, maxWaitMs);
        if (Interlocked.Exchange(ref follower.FetchMs, nowMs) < nowMs - term.GapMs(maxWaitMs))
        {
            return term.IsInDoubt(nowMs);
        }

        Volatile.Write(ref follower.HeardMs, nowMs);
        return false;
    }

    /// <summary>Tests if another replica may lead the partition by now. On the partition's strand.</summary>
    public bool MayBeReplaced(ReplicationState state, long nowMs) =>
        _term is { } term && term.IsInDoubt(nowMs) && HaveFollowersLeft(state, term, nowMs);

    // One follower that leaves with the cut is enough, because the others may be on this side of it. One that leaves
    // later has failed, or follows a leader that Kafka's timeouts would have elected too.
    private bool HaveFollowersLeft(ReplicationState state, Term term, long nowMs)
    {
        long cutAtMs = term.HasLapsed(nowMs) ? term.ContactMs : term.CutAtMs;
        bool isOneHeard = false;
        foreach (ReplicaProgress replica in state.Followers)
        {
            if (replica.NamedEpoch > state.LeaderEpoch)
            {
                return true;
            }

            if (!state.Isr.Contains(replica.Id))
            {
                continue;
            }

            Follower follower = _followers.GetOrAdd(replica.Id, static _ => new Follower());
            long heardMs = Math.Max(replica.EpochStartMs, Volatile.Read(ref follower.HeardMs));
            if (nowMs - heardMs <= term.GapMs(Volatile.Read(ref follower.MaxWaitMs)))
            {
                isOneHeard = true;
            }
            else if (heardMs <= cutAtMs + (ReplacementTimeouts * (long)term.TimeoutMs))
            {
                return true;
            }
        }

        return !isOneHeard && state.Isr.Count > 1;
    }

    /// <param name="CutAtMs">The last contact before the latest lapse.</param>
    private sealed record Term(long ContactMs, int TimeoutMs, long CutAtMs, long DoubtUntilMs)
    {
        public bool HasLapsed(long nowMs) => nowMs - ContactMs > TimeoutMs;

        public bool IsInDoubt(long nowMs) => HasLapsed(nowMs) || nowMs < DoubtUntilMs;

        /// <summary>Returns the longest time between two fetches of a follower that is still there.</summary>
        public long GapMs(int maxWaitMs) => Math.Max(TimeoutMs, (long)maxWaitMs + (TimeoutMs / 2));
    }

    private sealed class Follower
    {
        public long FetchMs = long.MinValue;
        public long HeardMs = long.MinValue;
        public int MaxWaitMs;
    }
}
