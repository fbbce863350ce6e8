using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Controller.State;

namespace KRaftSharp.Quorum.Controller;

/// <summary>The times of the active controller's periodic tasks, on the monotonic clock. The tasks are a NoOpRecord in
/// an idle log, the return of leaderships to preferred replicas, unclean elections, and the removal of expired tokens.
/// </summary>
internal sealed class ControllerSchedule(ControllerOptions options)
{
    /// <summary>The delay between the rounds of a large rebalance.</summary>
    private const int PauseMs = 10;

    private long _noOpMs;
    private long _rebalanceMs;
    private long _uncleanMs;
    private long _tokensMs;

    private long TokenIntervalMs => Math.Min(options.Tokens.ExpiryCheckIntervalMs, int.MaxValue);

    private long RebalanceIntervalMs =>
        Math.Min(options.LeaderImbalanceCheckIntervalSeconds, long.MaxValue / 1000) * 1000;

    public void Activate(long nowMs)
    {
        Appended(nowMs);
        _rebalanceMs = options.AutoLeaderRebalance ? TimeExtensions.After(nowMs, RebalanceIntervalMs) : long.MaxValue;
        _uncleanMs = TimeExtensions.After(nowMs, options.UncleanElectionIntervalMs);
        _tokensMs = nowMs + TokenIntervalMs;
    }

    /// <summary>Postpones the next NoOpRecord after an append.</summary>
    public void Appended(long nowMs) =>
        _noOpMs = options.MaxIdleIntervalMs > 0 ? nowMs + options.MaxIdleIntervalMs : long.MaxValue;

    public bool IsNoOpDue(long nowMs) => nowMs >= _noOpMs;

    /// <summary>Returns true if a leader rebalance is due, and schedules the next one.</summary>
    public bool TakeRebalance(long nowMs)
    {
        bool isDue = nowMs >= _rebalanceMs;
        _rebalanceMs = isDue ? TimeExtensions.After(nowMs, RebalanceIntervalMs) : _rebalanceMs;
        return isDue;
    }

    /// <param name="isWhole">False if more leaders must move. The next round then starts early.</param>
    public void Rebalanced(long nowMs, bool isWhole) => _rebalanceMs = isWhole ? _rebalanceMs : nowMs + PauseMs;

    /// <summary>Returns true if an unclean election check is due, and schedules the next one.</summary>
    public bool TakeUncleanElection(long nowMs)
    {
        bool isDue = nowMs >= _uncleanMs;
        _uncleanMs = isDue ? TimeExtensions.After(nowMs, options.UncleanElectionIntervalMs) : _uncleanMs;
        return isDue;
    }

    /// <summary>Returns true if the removal of expired delegation tokens is due, and schedules the next one.</summary>
    public bool TakeTokenRemoval(long nowMs)
    {
        bool isDue = nowMs >= _tokensMs;
        _tokensMs = isDue ? nowMs + TokenIntervalMs : _tokensMs;
        return isDue;
    }

    public long NextMs => Math.Min(Math.Min(_noOpMs, _tokensMs), Math.Min(_rebalanceMs, _uncleanMs));
}
