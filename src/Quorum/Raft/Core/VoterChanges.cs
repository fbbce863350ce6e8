using System.Diagnostics;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Raft.Roles;

namespace KRaftSharp.Quorum.Raft.Core;

/// <summary>
/// Changes the voters in one leader epoch (KIP-853): one change at a time, each by one voter, in effect as soon as it
/// is in the log. Error texts are Kafka's, except that of <see cref="VoterMajority"/>.
/// </summary>
/// <remarks>
/// <para>If the voters changed from 1, 2, 3 to 3, 4, 5 in one step, nodes 1 and 2 could elect a leader by the old set,
/// and nodes 4 and 5 another by the new set. When two sets differ by one voter, each majority of one overlaps each
/// majority of the other. So a change begins only after the previous change and a record of this leader's epoch are
/// committed.</para>
/// <para>To add a voter, the leader asks for its versions, checks that it has caught up, waits until a majority of the
/// new set has fetched, and appends the set. It normally responds at the commit. See docs/internals/quorum.md.</para>
/// </remarks>
internal sealed class VoterChanges(
    RaftOptions options, RaftLogState log, RaftOutbox outbox, PeerTable peers, LeaderProgress progress,
    LeaderAndEpoch leader)
{
    /// <summary>The maximum time since the last fetch of a replica that counts as caught up.</summary>
    private const long CaughtUpWithinMs = 3_600_000;

    private const string Feature = "kraft.version";

    private const string PreviousChange =
        "Request timed out waiting for leader to handle previous voter change request";

    private PendingVoterChange? _pendingChange;
    private bool _isAppendingVoters;

    public long DeadlineMs => _pendingChange?.DeadlineMs ?? long.MaxValue;

    public VoterMoves Moves => field ??= new(options, log, outbox, peers, leader.Epoch, Store);

    public void OnRequest(long nowMs, object token, RaftRequest request)
    {
        switch (request)
        {
            case RaftRequest.AddVoter add:
                OnAddVoter(nowMs, token, add);
                break;
            case RaftRequest.RemoveVoter remove:
                OnRemoveVoter(nowMs, token, remove);
                break;
            case RaftRequest.UpdateVoter update:
                if (UpdateVoter(nowMs, token, update) is { } error)
                {
                    RespondChange(token, error, null);
                }

                break;
            case RaftRequest.UpgradeVersion upgrade:
                if (Upgrade(nowMs, token, upgrade) is { } result)
                {
                    RespondChange(token, result.Error, result.Message);
                }

                break;
            default:
                throw new UnreachableException();
        }
    }

    /// <summary>Handles the ApiVersions response of the voter that is being added.</summary>
    public void OnVersions(long nowMs, RaftResponse.Versions response)
    {
        if (_pendingChange is not { IsAppended: false, Proposal: null, Request: RaftRequest.AddVoter add })
        {
            return;
        }

        string voter = add.Voter.ToKafkaString();
        if (response.Error != ErrorCode.None)
        {
            Complete(ErrorCode.RequestTimedOut, "Aborted add voter operation for since API_VERSIONS returned "
                + $"an error {ErrorCodes.KafkaName(response.Error)}");
        }
        else if (response.KRaftVersions is not { } range || log.KRaftVersion < range.Min
            || log.KRaftVersion > range.Max)
        {
            string known = response.KRaftVersions is { } some ? $"(min: {some.Min}, max: {some.Max}"
                : "(min: 0, max: 0)";
            Complete(ErrorCode.InvalidRequest, $"Aborted add voter operation for {voter} since the {Feature} "
                + $"range {known} doesn't support the finalized version {log.KRaftVersion}");
        }
        else if (!IsCaughtUp(add.Voter, nowMs))
        {
            Complete(
                ErrorCode.RequestTimedOut, $"Aborted add voter operation for {voter} since it is lagging behind");
        }
        else
        {
            Propose(nowMs, log.Voters.With(NewVoter(add.Voter, add.Listeners, range)!.Value));
        }
    }

    /// <summary>Handles the append of a new voter set to the log.</summary>
    public void OnVotersInLog()
    {
        _isAppendingVoters = false;
        if (_pendingChange is not { IsAppended: true, Offset: null } pending)
        {
            return;
        }

        pending.Offset = log.View.Voters.Offset;
        if (pending.Request is RaftRequest.AddVoter { AckWhenCommitted: false })
        {
            Complete(ErrorCode.None, null);
        }
    }

    public void Poll(long nowMs)
    {
        PollProposal(nowMs);
        if (_pendingChange?.Offset is { } offset && log.HighWatermark > offset)
        {
            Complete(ErrorCode.None, null);
        }

        Expire(nowMs);
        if (log.HighWatermark > progress.EpochStartOffset)
        {
            Moves.PollOwn(nowMs);
        }
    }

    /// <summary>Fails the pending change because this replica no longer leads.</summary>
    public void Close()
    {
        Moves.Close();
        bool isUpgrade = _pendingChange?.Request is RaftRequest.UpgradeVersion;
        Complete(isUpgrade ? ErrorCode.NotController : ErrorCode.NotLeaderOrFollower, null);
    }

    /// <summary>Returns the voter set for the leader's first batch, or null if the log is current. The set is needed if
    /// the voters are only in the bootstrap snapshot, or if the leader's listeners have changed. If the leader has a
    /// new address and there are other voters, <see cref="Moves"/> tests that address and stores it later.</summary>
    public VoterSet? VotersAtEpochStart()
    {
        if (log.KRaftVersion == 0 || options.OwnVoter is not { } own
            || !log.Voters.TryGet(options.NodeId, out Voter? known))
        {
            return null;
        }

        Voter stored = known.Value.Endpoint == own.Endpoint || log.Voters.Count == 1 ? own : known.Value;
        return log.View.Voters.Offset < 0 || !known.Value.SameAs(stored) ? log.Voters.With(stored) : null;
    }

    private void OnAddVoter(long nowMs, object token, RaftRequest.AddVoter request)
    {
        if (request.Voter.Id < 0 || request.Voter.DirectoryId.IsZero)
        {
            RespondChange(token, ErrorCode.InvalidRequest, "Add voter request didn't include a valid voter");
        }
        else if (NewVoter(request.Voter, request.Listeners, (0, 0)) is not { } voter)
        {
            RespondChange(token, ErrorCode.InvalidRequest,
                $"Add voter request didn't include the endpoint ({Describe(request.Listeners)}) for the default "
                + $"listener ListenerName({options.ControllerListenerName})");
        }
        else if (CheckChange(nowMs, "adding") is { } rejection)
        {
            RespondChange(token, rejection.Error, rejection.Message);
        }
        else if (log.Voters.Contains(voter.Id))
        {
            RespondChange(token, ErrorCode.DuplicateVoter,
                $"The voter id for {voter.Key.ToKafkaString()} is already part of the set of voters {log.Voters}.");
        }
        else
        {
            _pendingChange = new PendingVoterChange(token, request, nowMs + options.RequestTimeoutMs);
            peers.VoterChange.Reset();
            peers.Send(peers.VoterChange, voter.Id, voter.Endpoint, RaftRequest.QueryVersions.Instance);
        }
    }

    private void OnRemoveVoter(long nowMs, object token, RaftRequest.RemoveVoter request)
    {
        if (request.Voter.Id < 0 || request.Voter.DirectoryId.IsZero)
        {
            RespondChange(token, ErrorCode.InvalidRequest, "Remove voter request didn't include a valid voter");
        }
        else if (CheckChange(nowMs, "removing") is { } rejection)
        {
            RespondChange(token, rejection.Error, rejection.Message);
        }
        else if (!log.Voters.TryGet(request.Voter.Id, out Voter? voter) || voter.Value.Key != request.Voter
            || log.Voters.Count == 1)
        {
            RespondChange(token, ErrorCode.VoterNotFound,
                $"Cannot remove voter {request.Voter.ToKafkaString()} from the set of voters {log.Voters}");
        }
        else
        {
            _pendingChange = new PendingVoterChange(token, request, nowMs + options.RequestTimeoutMs);
            Propose(nowMs, log.Voters.Without(request.Voter.Id));
        }
    }

    /// <returns>Null if the response must wait for the test of a new address.</returns>
    private ErrorCode? UpdateVoter(long nowMs, object token, RaftRequest.UpdateVoter request)
    {
        if (request.Voter.Id < 0 || request.Voter.DirectoryId.IsZero || request.MinVersion < 0
            || request.MaxVersion < request.MinVersion)
        {
            return ErrorCode.InvalidRequest;
        }

        if (CheckChange(nowMs, null) is not null)
        {
            return ErrorCode.RequestTimedOut;
        }

        if (NewVoter(request.Voter, request.Listeners, (request.MinVersion, request.MaxVersion)) is not { } voter
            || !voter.Supports(log.KRaftVersion))
        {
            return ErrorCode.InvalidRequest;
        }

        if (log.KRaftVersion > 0 && log.Voters.TryGet(voter.Id, out Voter? known) && known.Value.IsFor(voter.Key)
            && known.Value.Endpoint != voter.Endpoint)
        {
            Moves.Move(voter, error => RespondChange(token, error, null));
            return null;
        }

        return Store(nowMs, voter);
    }

    private ErrorCode Store(long nowMs, Voter voter)
    {
        if (CheckChange(nowMs, null) is not null)
        {
            return ErrorCode.RequestTimedOut;
        }

        if (!log.Voters.TryGet(voter.Id, out Voter? known) || !known.Value.IsFor(voter.Key))
        {
            return ErrorCode.VoterNotFound;
        }

        if (log.KRaftVersion == 0)
        {
            progress.Described[voter.Id] = voter;
        }
        else if (!known.Value.SameAs(voter))
        {
            AppendVoters(log.Voters.With(voter), null);
        }

        return ErrorCode.None;
    }

    /// <summary>Upgrades kraft.version. All voters must have reported their directory ids and supported
    /// versions.</summary>
    /// <returns>Null if the response must wait for the commit, because a leader change could undo the
    /// upgrade.</returns>
    private (ErrorCode Error, string? Message)? Upgrade(long nowMs, object token, RaftRequest.UpgradeVersion request)
    {
        Expire(nowMs);
        if (request.KRaftVersion == log.View.Voters.At(log.HighWatermark).KRaftVersion)
        {
            return (ErrorCode.None, null);
        }

        if (_pendingChange is not null)
        {
            return (ErrorCode.RequestTimedOut, PreviousChange);
        }

        if (request.KRaftVersion == log.KRaftVersion)
        {
            _pendingChange = new PendingVoterChange(token, request, nowMs + options.RequestTimeoutMs)
            {
                IsAppended = true,
                Offset = log.View.Voters.Offset,
            };
            return null;
        }

        if (request.KRaftVersion < log.KRaftVersion)
        {
            return (ErrorCode.InvalidUpdateVersion, $"Invalid upgrade of {Feature} from version "
                + $"{Name(log.KRaftVersion)} to {Name(request.KRaftVersion)} because the new version is a downgrade");
        }

        VoterSet described = progress.DescribedVoters(options.OwnVoter);
        if (!described.All.All(voter => voter.Supports(request.KRaftVersion) && !voter.Key.DirectoryId.IsZero))
        {
            return (ErrorCode.InvalidUpdateVersion, $"Invalid upgrade of {Feature} to {Name(request.KRaftVersion)} "
                + "because not all of the voters support it");
        }

        if (_isAppendingVoters)
        {
            return (ErrorCode.InvalidUpdateVersion,
                $"Unable to upgrade version for {Feature} to {Name(request.KRaftVersion)} due to changing voters");
        }

        if (request.ValidateOnly)
        {
            return (ErrorCode.None, null);
        }

        _pendingChange = new PendingVoterChange(token, request, nowMs + options.RequestTimeoutMs);
        AppendVoters(described, request.KRaftVersion);
        return null;
    }

    private static string Name(short kraftVersion) => $"KRAFT_VERSION_{kraftVersion}";

    /// <param name="operation">The verb for the error message, or null if the change also works with static
    /// voters.</param>
    private (ErrorCode Error, string Message)? CheckChange(long nowMs, string? operation)
    {
        Expire(nowMs);
        if (_pendingChange is not null || _isAppendingVoters)
        {
            return (ErrorCode.RequestTimedOut, PreviousChange);
        }

        if (log.HighWatermark <= progress.EpochStartOffset)
        {
            return (ErrorCode.RequestTimedOut,
                "Request timed out waiting for leader to establish HWM and fence previous voter changes");
        }

        if (log.KRaftVersion == 0)
        {
            return operation is null ? null : (ErrorCode.UnsupportedVersion,
                $"Cluster doesn't support {operation} voter because the {Feature} feature is {log.KRaftVersion}");
        }

        return log.View.Voters.Offset is { } offset && offset < log.HighWatermark
            ? null
            : (ErrorCode.RequestTimedOut, "Request timed out waiting for voters to commit the latest voter change at "
                + $"Optional[{log.View.Voters.Offset}] with HWM {log.HighWatermark}");
    }

    private Voter? NewVoter(ReplicaKey key, IReadOnlyList<VoterListener> listeners, (short Min, short Max) versions) =>
        Voter.TryCreate(key, listeners, options.ControllerListenerName, versions.Min, versions.Max);

    private static string Describe(IReadOnlyList<VoterListener> listeners) => "Endpoints(endpoints={"
        + string.Join(", ", listeners.Select(own => $"ListenerName({own.Name})={own.Host}:{own.Port}")) + "})";

    // Starts the wait until a majority of the new voter set has fetched. Only fetches from now on count, because a
    // voter may have died just after its last fetch.
    private void Propose(long nowMs, VoterSet voters)
    {
        _pendingChange!.Proposal = (voters, nowMs);
        _pendingChange.DeadlineMs = nowMs + VoterMajority.WaitMs;
        PollProposal(nowMs);
    }

    private void PollProposal(long nowMs)
    {
        if (_pendingChange is not { Proposal: (VoterSet voters, long sinceMs) } pending)
        {
            return;
        }

        if (VoterMajority.Refusal(voters.Count, Missing(voters, sinceMs)) is not { } refusal)
        {
            pending.Proposal = null;
            pending.DeadlineMs = nowMs + options.RequestTimeoutMs;
            AppendVoters(voters, null);
        }
        else if (nowMs >= pending.DeadlineMs)
        {
            // The error is INVALID_REQUEST, because clients would retry REQUEST_TIMED_OUT, and the user would not see
            // the reason before the client's own timeout.
            Complete(ErrorCode.InvalidRequest, refusal);
        }
    }

    private int[] Missing(VoterSet voters, long sinceMs) =>
        [.. voters.All.Where(voter => !progress.HasRunSince(voter, sinceMs)).Select(voter => voter.Id)];

    private void AppendVoters(VoterSet voters, short? kraftVersion)
    {
        _isAppendingVoters = true;
        if (_pendingChange is { } pending)
        {
            pending.IsAppended = true;
        }

        outbox.Add(new RaftEffect.AppendVoters(leader.Epoch, voters, kraftVersion));
    }

    private bool IsCaughtUp(ReplicaKey key, long nowMs) =>
        progress.Observers.TryGetValue(key, out RaftReplicaProgress? known)
        && known.LastCaughtUpMs >= 0 && known.LastFetchMs > nowMs - CaughtUpWithinMs;

    private void Expire(long nowMs)
    {
        if (_pendingChange is { Proposal: null } pending && nowMs >= pending.DeadlineMs)
        {
            Complete(ErrorCode.RequestTimedOut, null);
        }
    }

    private void Complete(ErrorCode error, string? message)
    {
        if (_pendingChange is { } pending)
        {
            _pendingChange = null;
            RespondChange(pending.Token, error, message);
        }
    }

    private void RespondChange(object token, ErrorCode error, string? message) =>
        outbox.Respond(token, new RaftResponse.VoterChange(error, leader, message));
}
