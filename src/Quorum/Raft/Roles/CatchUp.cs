namespace KRaftSharp.Quorum.Raft.Roles;

/// <summary>Decides when a follower with <see cref="Amnesia"/> may vote and acknowledge again.</summary>
/// <remarks>
/// <para>A copy of the leader's whole log replaces the records that the follower has lost, but only if that leader is
/// the latest. Say node 2 helped to elect node 3 in epoch 5, and then lost its disk. It now finds node 1, which was cut
/// off and still leads epoch 4. If node 2 acknowledged its records, nodes 1 and 2 would commit records that epoch 5
/// lacks.</para>
/// <para>So the follower fetches without its id, which the leader does not count, and asks the other voters for their
/// epoch. A later epoch in any response ends this attempt. See docs/internals/amnesia.md.</para>
/// </remarks>
/// <param name="candidaciesEndMs">When all elections have timed out in which the follower voted before its start.
/// </param>
internal sealed class CatchUp(int self, long candidaciesEndMs)
{
    private readonly HashSet<int> _heard = [];
    private readonly HashSet<int> _askedLate = [];
    private readonly Dictionary<int, bool> _namesLeaderLate = [];

    /// <summary>True once a fetch has reached the end of the leader's log. The high watermark would not do: the leader
    /// still counts what the follower acknowledged above it before the loss.</summary>
    public bool HasLeadersLog { get; set; }

    /// <summary>True while the leader has other static voters, and commits records without this follower. The amnesia
    /// must last then, because the follower's vote could elect a candidate that lacks those commits.</summary>
    public bool IsOutsider { get; set; }

    public void OnAsked(long nowMs, int peer)
    {
        if (nowMs >= candidaciesEndMs)
        {
            _askedLate.Add(peer);
        }
    }

    /// <param name="namesLeader">True if the peer's response names the follower's leader. A peer with amnesia names no
    /// leader.</param>
    public void OnHeard(int peer, bool namesLeader)
    {
        _heard.Add(peer);
        if (_askedLate.Contains(peer))
        {
            _namesLeaderLate[peer] = namesLeader;
        }
    }

    /// <remarks>A voter that has not responded can be a candidate that holds the vote which this follower has
    /// forgotten. In that case, only the responses to requests that were sent after that election's timeout count. If
    /// the candidate has won, every majority includes a voter that knows of its epoch.</remarks>
    /// <param name="knowsAllCandidates">False if a former or future voter can hold the lost vote.</param>
    public bool IsComplete(VoterSet voters, bool knowsAllCandidates)
    {
        int[] others = [.. voters.All.Select(voter => voter.Id).Where(id => id != self)];
        bool isLatest = (knowsAllCandidates && others.All(_heard.Contains))
            || others.All(_namesLeaderLate.ContainsKey)
            || others.Count(_namesLeaderLate.GetValueOrDefault) >= voters.Majority;
        return HasLeadersLog && isLatest && !IsOutsider;
    }
}
