using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Raft.Roles;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Core;

/// <summary>The role, epoch and vote of a replica, and all transitions between roles.</summary>
/// <remarks>
/// <para>A voter that wins an election goes from Unattached or Follower through Prospective and Candidate to Leader,
/// and ends as Resigned. A replica in any role that learns of a higher epoch becomes a Follower if it also learns that
/// epoch's leader, and otherwise Unattached. src/Quorum/Raft/README.md has the table of all transitions.</para>
/// <para><see cref="Elections"/>, <see cref="LeaderRole"/> and <see cref="FollowerRole"/> decide when a transition is
/// due. Each transition passes <c>Enter</c>, which checks that the epoch never falls and that an epoch has at most one
/// leader. It also drops the state and the requests in flight of the former role.</para>
/// </remarks>
internal sealed class RoleState(
    RaftOptions options, RaftLogState log, RaftOutbox outbox, PeerTable peers, RaftTiming timing,
    ElectionState election)
{
    public long StartedMs { get; private set; }

    public RaftRole Role { get; private set; }

    public ElectionState Election { get; private set; } = election;

    public int Epoch => Election.Epoch;

    public LeaderAndEpoch Leader => Election.Leader;

    /// <summary>The end of the election timeout. Leaders and followers have their own deadlines.</summary>
    public long DeadlineMs { get; set; } = long.MaxValue;

    /// <summary>The votes so far. Null unless the role is Prospective or Candidate.</summary>
    public ElectionTally? Tally { get; private set; }

    public Leadership? Leadership { get; private set; }

    public FollowerState? Follower { get; private set; }

    /// <summary>The preferred successors of a resigned leader, best first.</summary>
    public IReadOnlyList<ReplicaKey> Successors { get; private set; } = [];

    /// <summary>The voters that a resigned leader has yet to notify.</summary>
    public HashSet<int> EndEpochPending { get; } = [];

    public bool IsShuttingDown { get; set; }

    public bool MayStandForElection => log.CanLead && !IsShuttingDown && Epoch < int.MaxValue;

    public bool HasAmnesia => Election.Amnesia != Amnesia.None;

    /// <summary>True if this replica may be one of the first voters of a new cluster: it started without a stored
    /// state, its log is empty, and nothing has shown that the cluster is older than its disk.</summary>
    /// <remarks>A new disk in an old cluster looks the same at first. <see cref="RoleState.OnSignOfHistory"/> ends this
    /// state when another node shows that there are records. See docs/internals/amnesia.md.</remarks>
    public bool MayBeFounder => Election.Amnesia == Amnesia.NoState && log.EndOffset == 0;

    public bool IsOnlyVoter => log.Voters.Count == 1 && log.IsVoter;

    /// <summary>The leader that this replica names when it rejects a fetch. A follower names its leader only if it has
    /// fetched from it, has not lost it, and has no amnesia, because <c>CatchUp</c> takes the name as a
    /// confirmation.</summary>
    public LeaderAndEpoch VouchedLeader =>
        Role == RaftRole.Leader || Follower is { HasFetched: true, LeaderGone: false, CatchUp: null }
            ? Leader
            : new LeaderAndEpoch(null, Epoch);

    /// <summary>Until when the last fetch from a leader shows that the quorum works.</summary>
    public long ServedUntilMs { get; set; } = long.MinValue;

    /// <summary>The static voters of the last leader, if known. They have committed the log, and a change of the
    /// configuration can make them differ from this replica's.</summary>
    public VoterSet? LeaderVoters { get; set; } = options.FormerVoters;

    /// <summary>True if a majority had amnesia when this replica was last elected.</summary>
    public bool MayHaveLostCommits { get; private set; }

    public void OnStarted(long nowMs)
    {
        StartedMs = nowMs;
        if (Election.LeaderId is { } leader && peers.EndpointOf(leader) is not null)
        {
            BecomeFollower(nowMs, Epoch, leader, "restored the leader from quorum-state");
            outbox.Add(new RaftEffect.LeaderChanged(Leader, -1)); // the listeners do not know it yet
        }
        else
        {
            BecomeUnattached(nowMs, Epoch, "start");

            // A node that was formatted as the only voter may be the new disk of a cluster that has grown since. So it
            // first asks the other bootstrap servers, and each address of their names.
            long aloneMs = MayBeFounder && peers.Fetch.Count > 0 ? options.RequestTimeoutMs : 0;
            DeadlineMs = !log.CanLead ? long.MaxValue : nowMs + (IsOnlyVoter ? aloneMs : timing.FirstElection());
        }
    }

    /// <summary>Notes that the cluster is not new, so that an empty disk may have replaced one with records.</summary>
    public void OnSignOfHistory()
    {
        if (MayBeFounder)
        {
            Election = Election with { Amnesia = Amnesia.LostRecords };
        }
    }

    /// <summary>Forgets the leader if it has turned out to have another history of the metadata, so that no part of
    /// this node sends it requests any more.</summary>
    public void OnForeign(long nowMs, int nodeId)
    {
        if (Election.LeaderId == nodeId && nodeId != options.NodeId)
        {
            BecomeUnattached(nowMs, Epoch, "the leader has another history");
        }
    }

    public void EndAmnesia()
    {
        Election = Election with { Amnesia = Amnesia.None };
        Follower?.CatchUp = null;
    }

    public void OnVotersChanged(long nowMs)
    {
        peers.UpdateSlots(Follower?.LeaderId);
        Leadership?.Progress.ChangeVoters(log.Voters);
        Leadership?.VoterChanges.OnVotersInLog();
        if (Role is RaftRole.Prospective or RaftRole.Candidate)
        {
            BecomeUnattached(nowMs, Epoch, "the voters changed");
        }
        else if (Role == RaftRole.Unattached)
        {
            DeadlineMs = log.CanLead ? Math.Min(DeadlineMs, nowMs + timing.Election()) : long.MaxValue;
        }
    }

    public void Vote(long nowMs, ReplicaKey candidate)
    {
        if (Election.Voted is null)
        {
            BecomeUnattached(nowMs, Epoch, "voted");
            Election = Election with { Voted = candidate };
            Found();
        }
        else
        {
            DeadlineMs = nowMs + timing.Election();
        }
    }

    public void BecomeUnattached(long nowMs, int epoch, string reason)
    {
        ElectionState next = epoch == Epoch
            ? Election with { LeaderId = null }
            : new ElectionState(epoch, null, null);
        Enter(RaftRole.Unattached, next, reason);
        DeadlineMs = log.CanLead ? nowMs + timing.Election() : long.MaxValue;
    }

    public void BecomeProspective(long nowMs, string reason)
    {
        Enter(RaftRole.Prospective, Election, reason);
        Tally = NewTally();
        DeadlineMs = nowMs + timing.Election();
    }

    public void BecomeCandidate(long nowMs)
    {
        ElectionState next = new(checked(Epoch + 1), null, options.OwnKey);
        Enter(RaftRole.Candidate, next, "won the pre-vote");
        Found();
        Tally = NewTally();
        DeadlineMs = nowMs + timing.Election();
    }

    public void BecomeLeader(long nowMs)
    {
        Invariant.Require(Role == RaftRole.Candidate, "only a candidate becomes leader", Role, Election);
        int[] granting = [.. Tally!.Granted];
        MayHaveLostCommits = Tally.HasAmnesia(majorityOf: LeaderVoters ?? log.Voters);
        LeaderVoters = null;
        log.JoinedAtOffset ??= log.EndOffset;
        EndAmnesia();
        Enter(RaftRole.Leader, Election with { LeaderId = options.NodeId }, "elected");
        LeaderProgress progress = new(log.Voters, options.OwnKey, log.EndOffset, nowMs, options.FetchTimeoutMs);
        VoterChanges changes = new(options, log, outbox, peers, progress, Leader);
        Leadership = new Leadership(progress, new FetchServer(options, log, outbox, progress, Leader), changes);
        log.IsBusy = true;
        outbox.Add(new RaftEffect.AppendLeaderChange(
            Epoch, [.. log.Voters.All.Select(voter => voter.Id)], granting, changes.VotersAtEpochStart()));
        outbox.Add(new RaftEffect.LeaderChanged(Leader, log.EndOffset));
    }

    public void BecomeFollower(long nowMs, int epoch, int leaderId, string reason)
    {
        ElectionState next = epoch == Epoch
            ? Election with { LeaderId = leaderId }
            : new ElectionState(epoch, leaderId, null);
        Enter(RaftRole.Follower, next, reason);
        Follower = new FollowerState(leaderId, nowMs + options.FetchTimeoutMs)
        {
            NextVoterUpdateMs = nowMs + options.FetchTimeoutMs,
            CatchUp = HasAmnesia ? new CatchUp(options.NodeId, StartedMs + timing.LongestCandidacy()) : null,
        };
        peers.UpdateSlots(leaderId);
    }

    public void BecomeResigned(long nowMs, string reason)
    {
        Successors = Leadership!.Progress.Successors();
        Enter(RaftRole.Resigned, Election with { LeaderId = null }, reason);
        DeadlineMs = nowMs + timing.Election();
        EndEpochPending.UnionWith(peers.Control.Keys);
    }

    /// <summary>Adopts the epoch and leader that another replica reports, if they are newer.</summary>
    /// <returns>False if the report names a second leader for the current epoch.</returns>
    public bool Learn(long nowMs, LeaderAndEpoch reported, PeerEndpoint? endpoint, string reason)
    {
        if (reported.Epoch < Epoch)
        {
            return true;
        }

        int? leader = reported.LeaderId is { } id && peers.IsReachable(id, endpoint) ? id : null;
        if (reported.Epoch == Epoch && leader is not null && Election.LeaderId != leader
            && (Election.LeaderId is not null || Role is RaftRole.Leader or RaftRole.Resigned))
        {
            if (Role != RaftRole.Prospective)
            {
                return false;
            }

            // This replica has lost its leader, and hears of another leader in the same epoch. The lost leader may
            // belong to a history that is gone. So follow the reported leader: the first fetch shows whether this log
            // fits its log.
            BecomeUnattached(nowMs, Epoch, "another leader has this epoch");
        }

        if (leader is { } reachable && endpoint is { } where)
        {
            peers.SetLeaderEndpoint(where with { NodeId = reachable });
        }

        if (reported.Epoch == Epoch && (leader is null || leader == Election.LeaderId))
        {
            return true;
        }

        if (reported.LeaderId is not null || IsOnlyVoter)
        {
            // A known leader shows that the cluster is not new. If this replica is the only voter, so does any later
            // epoch, because in a new cluster no other node could have started one.
            OnSignOfHistory();
        }

        if (leader is { } elected)
        {
            BecomeFollower(nowMs, reported.Epoch, elected, reason);
        }
        else
        {
            BecomeUnattached(nowMs, reported.Epoch, reason);
        }

        return true;
    }

    // Founds a new cluster: a voter with an empty disk that takes part in its first real election has forgotten
    // nothing, so its amnesia ends. That is safe, because a candidate with an empty log wins its pre-vote only if no
    // reachable voter knows of any record.
    private void Found()
    {
        if (MayBeFounder)
        {
            EndAmnesia();
        }
    }

    private ElectionTally NewTally()
    {
        Ballot own = (HasAmnesia, MayBeFounder) switch
        {
            (false, _) => Ballot.Granted,
            (true, true) => Ballot.IfClusterIsNew,
            (true, false) => Ballot.IfUnanimous,
        };
        return new(log.Voters, options.OwnKey, own, lacksRecords: Election.Amnesia == Amnesia.LostRecords);
    }

    private void Enter(RaftRole role, ElectionState next, string reason)
    {
        Invariant.Require(next.Epoch >= Epoch, "epochs never decrease", Election, next);
        Invariant.Require(
            next.Epoch > Epoch || Election.LeaderId is null || next.LeaderId is null
                || next.LeaderId == Election.LeaderId,
            "at most one leader in an epoch", Election, next);
        LeaderAndEpoch before = Leader;
        Leadership?.VoterChanges.Close();
        Leadership?.Fetches.Close(next.Leader);
        outbox.Add(new RaftEffect.RoleChanged(Role, role, next, reason));
        Role = role;
        Election = next with { Amnesia = Election.Amnesia };
        Tally = null;
        Leadership = null;
        Follower = null;
        EndEpochPending.Clear();
        DeadlineMs = long.MaxValue;
        peers.ResetSlots();
        if (next.Leader != before && role != RaftRole.Leader)
        {
            outbox.Add(new RaftEffect.LeaderChanged(next.Leader, -1));
        }
    }
}
