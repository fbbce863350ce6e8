using KRaftSharp.Quorum.Raft.Core;
using KRaftSharp.Quorum.Raft.Messages;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Quorum.Raft.Driver;

/// <summary>Logs a replica's roles and leaders, and why it waits: events 3001, 3002 and 3050 to 3059.</summary>
/// <remarks>Without a leader, a replica repeats the same steps many times a second. Each is logged once in an epoch,
/// and a warning counts the rest.</remarks>
internal sealed partial class RoleLog(ILogger logger, int nodeId, RaftReplica replica, long startedMs)
{
    private const int FirstWarningMs = 5000;
    private const int WarningIntervalMs = 60_000;

    private readonly HashSet<(RaftRole From, RaftRole To)> _loggedRoles = [];
    private readonly HashSet<LeaderAndEpoch> _loggedLeaders = [];
    private int _epoch;
    private int _repeats;
    private long _wellAtMs = startedMs;
    private long _warnedAtMs;
    private long _nextCheckMs = startedMs + FirstWarningMs;
    private string? _warning;
    private bool _isCatchingUp;

    // The only voter elects itself at every start.
    private LogLevel UsualLevel => replica.IsOnlyVoter ? LogLevel.Debug : LogLevel.Information;

    public void OnRoleChanged(RaftEffect.RoleChanged change)
    {
        (RaftRole from, RaftRole to, ElectionState state, string reason) = change;
        if (state.Epoch != _epoch)
        {
            _epoch = state.Epoch;
            Forget();
        }

        bool isNew = _loggedRoles.Add((from, to));
        bool isMinor = from == to
            || (from, to) is (RaftRole.Unattached or RaftRole.Prospective, RaftRole.Unattached or RaftRole.Prospective);
        _repeats += isNew ? 0 : 1;
        LogLevel level = isNew && !isMinor ? UsualLevel : LogLevel.Debug;
        RoleChanged(logger, level, nodeId, from, to, state.Epoch, reason);
        if (to == RaftRole.Leader && replica.MayHaveLostCommits)
        {
            ElectedAfterLoss(logger, nodeId);
        }
    }

    public void OnLeaderChanged(LeaderAndEpoch leader)
    {
        LogLevel level = _loggedLeaders.Add(leader) ? UsualLevel : LogLevel.Debug;
        LeaderChanged(logger, level, nodeId, leader);
    }

    /// <summary>Call after each step. A replica that waits takes steps all the time, so this needs no timer.</summary>
    public void Check(long nowMs)
    {
        CheckAmnesia();
        if (nowMs < replica.ServedUntilMs && replica.Election.Amnesia == Amnesia.None)
        {
            if (_warning is not null)
            {
                WaitEnded(logger, nodeId, (nowMs - _wellAtMs) / 1000);
                Forget();
            }

            (_wellAtMs, _nextCheckMs, _warning, _repeats) = (nowMs, nowMs + FirstWarningMs, null, 0);
        }
        else if (nowMs >= _nextCheckMs)
        {
            _nextCheckMs = nowMs + FirstWarningMs;
            string warning = replica.FindWait(nowMs)?.ToString()
                ?? "No leader serves this node. Check that a majority of the voters runs, and that it can be reached";
            if (warning != _warning || nowMs >= _warnedAtMs + WarningIntervalMs)
            {
                (_warning, _warnedAtMs) = (warning, nowMs);
                Waiting(logger, nodeId, (nowMs - _wellAtMs) / 1000, _repeats, warning);
            }
        }
    }

    [LoggerMessage(
        EventId = 3001, Message = "Quorum {NodeId}: role changed from {From} to {To} in epoch {Epoch}: {Reason}")]
    private static partial void RoleChanged(
        ILogger logger, LogLevel level, int nodeId, RaftRole from, RaftRole to, int epoch, string reason);

    [LoggerMessage(EventId = 3002, Message = "Quorum {NodeId}: leadership changed: {Leader}")]
    private static partial void LeaderChanged(ILogger logger, LogLevel level, int nodeId, LeaderAndEpoch leader);

    [LoggerMessage(3050, LogLevel.Warning,
        "Quorum {NodeId}: waiting for {Seconds} s ({Repeats} repeated role changes were not logged). {Cause}.")]
    private static partial void Waiting(ILogger logger, int nodeId, long seconds, int repeats, string cause);

    [LoggerMessage(3051, LogLevel.Information, "Quorum {NodeId}: the wait has ended after {Seconds} s")]
    private static partial void WaitEnded(ILogger logger, int nodeId, long seconds);

    [LoggerMessage(3052, LogLevel.Information,
        "Quorum {NodeId}: this node is new or has lost metadata files, so it copies the leader's log before it votes")]
    private static partial void CatchingUp(ILogger logger, int nodeId);

    [LoggerMessage(3053, LogLevel.Information, "Quorum {NodeId}: this node has caught up with the quorum")]
    private static partial void CaughtUp(ILogger logger, int nodeId);

    [LoggerMessage(3054, LogLevel.Warning,
        "Quorum {NodeId}: a majority of the voters had new disks or had lost metadata files. All voters elected this "
        + "node, which has the best remaining log. Check the topics, settings and ACLs that changed before the loss.")]
    private static partial void ElectedAfterLoss(ILogger logger, int nodeId);

    private void CheckAmnesia()
    {
        if (!_isCatchingUp && replica is { Role: RaftRole.Follower, Election.Amnesia: not Amnesia.None })
        {
            _isCatchingUp = true;
            CatchingUp(logger, nodeId);
        }
        else if (_isCatchingUp && replica.Election.Amnesia == Amnesia.None)
        {
            _isCatchingUp = false;
            CaughtUp(logger, nodeId);
        }
    }

    private void Forget()
    {
        _loggedRoles.Clear();
        _loggedLeaders.Clear();
    }
}
