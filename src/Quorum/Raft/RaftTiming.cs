using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Quorum.Raft;

/// <summary>Computes the randomized election delays, most of which have no Kafka config.</summary>
internal sealed class RaftTiming(RaftOptions options, Prng prng)
{
    /// <summary>Followers that lose their leader at the same moment spread their pre-votes over this time.</summary>
    private const int RefusedJitterMs = 20;

    /// <summary>The election delay after granting a pre-vote: two round trips and two flushes.</summary>
    private const int YieldMs = 60;

    private const int FastRetryMs = 25;
    private const int MaxDoublings = 6;
    private const int FirstElectionMs = 30;

    /// <summary>Returns a delay of one to two election timeouts, as in Kafka.</summary>
    public long Election() => options.ElectionTimeoutMs + prng.Below(Math.Max(options.ElectionTimeoutMs, 1));

    /// <summary>Returns more than the longest <see cref="Election"/>, since the nodes' clocks differ in rate.</summary>
    public long LongestCandidacy() => 3L * options.ElectionTimeoutMs;

    /// <summary>Returns the short delay after startup. An existing leader responds sooner, and a pre-vote is
    /// harmless.</summary>
    public long FirstElection() => FirstElectionMs + prng.Below(2 * FirstElectionMs);

    /// <summary>Returns the delay after the leader is found dead. It grows with each failed election.</summary>
    public long LeaderGone(int attempts) =>
        attempts == 0 ? prng.Below(RefusedJitterMs) : Backoff(attempts - 1);

    /// <summary>Returns the delay after a lost election, at most controller.quorum.election.backoff.max.ms.</summary>
    public long Backoff(int attempts)
    {
        long limit = Math.Min((long)FastRetryMs << Math.Min(attempts, MaxDoublings), options.ElectionBackoffMaxMs);
        return 1 + prng.Below((int)Math.Max(limit, 1));
    }

    public long Yield() => YieldMs + prng.Below(RefusedJitterMs);

    /// <summary>Returns the delay for a position in the successor list of EndQuorumEpoch. The first has none.</summary>
    public long Successor(int position) =>
        position == 0 ? 0 : Math.Min((YieldMs * position) + prng.Below(RefusedJitterMs), options.ElectionBackoffMaxMs);
}
