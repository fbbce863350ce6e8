using System.Collections.Concurrent;
using KRaftSharp.Broker.Replication.Core;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Tells a leader that it may have been replaced without its knowledge, so that it stops accepting
/// records that it would truncate later. Thread-safe.</summary>
/// <remarks>
/// <para>Say the network cuts broker 1 off. Within seconds the controllers miss its pulses (see <c>SilenceDetector</c>)
/// and make broker 2 the leader. Broker 1 gets no metadata, so its producers would wait for followers that have left.
/// With acks=0 or kraftsharp.acks.leader.only, they would go on writing records that it truncates when it returns.
/// </para>
/// <para>So a broker that has not heard the voters for the timeout is in doubt. Doubt alone must not stop writes,
/// because the controllers may simply be down. The in-sync followers decide: while they keep fetching, this broker
/// still leads. If they have stopped, or name a newer leader epoch, the partition rejects writes. See "Unresponsive
/// nodes" in docs/internals/quorum.md.</para>
/// </remarks>
internal sealed class LeaderLease
{
    // When the network returns, the voters respond before this broker's metadata has caught up. So the doubt goes on
    // for nine more timeouts, which is about as long as Kafka's broker session.
    private const int DoubtTimeouts = 9;

    // The followers of a replaced leader leave it within three timeouts: the voters must miss the leader, perhaps elect
    // a controller, and tell the followers.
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

    // One in-sync follower that stopped fetching at about the time when the voters fell silent is enough, because the
    // others may be on this broker's side of the network partition. A follower that stops much later does not count by
    // itself. It has failed, or it follows a leader that Kafka's longer timeouts would have elected too.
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

    /// <summary>The state of the contact with the voters. It has lapsed when the last contact is older than the
    /// timeout.</summary>
    /// <param name="CutAtMs">The time of the last contact before the latest lapse, which is about when the network
    /// partition began.</param>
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
