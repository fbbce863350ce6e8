using KRaftSharp.Broker.Node;
using KRaftSharp.Client;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Operations.Balancing.Execution;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Placement;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Balancing;

/// <summary>The balancer that runs on the active controller, for one epoch of its leadership. Thread-safe.</summary>
/// <remarks>At each interval it starts a <see cref="BalanceRun"/>. In the automatic mode, that run evens the cluster
/// out and replaces the replicas of dead brokers. The same path carries out a run that was asked for over HTTP, and
/// finishes one that an earlier controller has left. A run of the CLI is left alone, unless its process seems dead. See
/// docs/internals/balancing.md.</remarks>
internal sealed class AutoBalancer : IDisposable
{
    private const long WatchMs = 1000;

    /// <summary>The time after which a run of the CLI counts as abandoned. A CLI that still runs reacts to the end of a
    /// move, or to a fenced broker, in much less time.</summary>
    private const long AbandonedMs = 30_000;

    private const string Check = "the balancer";

    private static readonly ConditionKind Failing = new(
        "balancer-failing", "The automatic balancer cannot do its work",
        "Remove the cause. The balancer tries again at its next check.")
    {
        ExplainedBy = [HealthCodes.NoController, HealthCodes.UnreachableNodes, HealthCodes.FencedBrokers],
    };

    private readonly KafkaNode _node;
    private readonly BalanceBoard _board;
    private readonly NodeCluster _cluster;
    private readonly ILogger _logger;
    private readonly ITimer _timer;
    private readonly Lock _lock = new();
    private volatile bool _isDisposed;
    private bool _isChecking;
    private bool _isDue;
    private HashSet<string> _said = [];
    private (RunHead? Head, long SinceMs) _waitingTool;

    public AutoBalancer(KafkaNode node, BalanceBoard board, int epoch, ILogger logger)
    {
        (_node, _board, _logger, Epoch) = (node, board, logger, epoch);
        _cluster = new NodeCluster(node, board, () => IsActive);
        _timer = Time.CreateTimer(_ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public int Epoch { get; }

    /// <summary>The result of the newest survey.</summary>
    public Finding? Newest { get; private set; }

    /// <summary>The reason why the last check started no move, or null.</summary>
    public Rest? Rest { get; private set; }

    private TimeProvider Time => _node.Environment.Time;

    private bool IsActive => !_isDisposed && _node.Quorum.Leader.Epoch == Epoch;

    /// <summary>Checks the cluster now, or after the current check.</summary>
    public void Wake() => Schedule(0);

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _timer.Dispose();
        }
    }

    private void Schedule(long delayMs)
    {
        lock (_lock)
        {
            _isDue = _isChecking;
            if (!_isDisposed && !_isChecking)
            {
                _timer.Change(TimeExtensions.TimerDelay(delayMs), Timeout.InfiniteTimeSpan);
            }
        }
    }

    private void OnTimer()
    {
        lock (_lock)
        {
            if (_isChecking)
            {
                return;
            }

            _isChecking = true;
        }

        _ = CheckAndScheduleAsync();
    }

    private async Task CheckAndScheduleAsync()
    {
        try
        {
            Report(await CheckAsync());
        }
        catch (OperationCanceledException)
        {
            // Another node has become the active controller, and its balancer continues the run.
        }
        catch (KafkaException error)
        {
            Report(error.Message);
        }
        catch (Exception error)
        {
            Report(error.Message, error);
        }

        lock (_lock)
        {
            _isChecking = false;
            Schedule(_isDue ? 0 : _board.Options.IntervalMs);
            if (_board.Record.Head is not null)
            {
                Schedule(WatchMs);
            }
        }
    }

    private void Report(string? failure, Exception? bug = null) => _node.Conditions.Report(
        Failing, Check, failure is null ? null : new($"The balancer's check has failed: {failure}")
        {
            PatienceMs = bug is null ? null : 0,
            Error = bug,
            IsGone = () => !IsActive,
        });

    /// <summary>Makes one check, and carries out its run. If that run has finished no move, returns its last warning;
    /// otherwise null.</summary>
    private async Task<string?> CheckAsync()
    {
        RunRecord record = _board.Record;
        RunHead? head = record.Head;
        if (!IsActive || (head is { IsOfTool: true } && !await IsAbandonedAsync(record)))
        {
            return null;
        }

        bool isRequested = head?.Owner == RunHead.Request;
        long rate = head?.Rate ?? _board.Options.ThrottleBytes;
        string? setback = null;
        RunServices services = new(
            _cluster, Time, state => Permit(state, isRequested, rate),
            text => BalanceLogMessages.Found(_logger, setback = text))
        {
            Planned = OnPlan,
        };
        string owner = isRequested ? RunHead.Request : RunHead.Automatic;
        BalanceRun run = new(services, RunHead.After(head, owner, rate), drained: []);
        await run.RunAsync(new CancellationToken(canceled: head is not null && record.StoppedTerm >= head.Term));
        if (run.FinishedMoves is > 0 and int moves)
        {
            BalanceLogMessages.Ended(_logger, moves);
        }

        Rests(run.Rest);
        return run.FinishedMoves > 0 ? null : setback;
    }

    private RunPermit Permit(ClusterState state, bool isRequested, long rate)
    {
        if (!IsActive)
        {
            throw new OperationCanceledException();
        }

        RunPermit permit = isRequested ? new(rate) : _board.Permit(state);
        return permit.Rest == Rest.Off ? permit with { Rate = rate } : permit;
    }

    /// <summary>True if the CLI that owns a run has not reacted for a long time, although its moves need a reaction,
    /// for example because one has ended.</summary>
    private async Task<bool> IsAbandonedAsync(RunRecord record)
    {
        ClusterState state = await _cluster.DescribeAsync(topics: []);
        bool isCopying = record.Moves.Count > 0 && record.StoppedTerm < record.Head!.Term
            && record.Moves.Values.All(move => record.Owns(move.Partition, state) && move.Replicas.All(state.IsLive));
        if (isCopying || _waitingTool.Head != record.Head)
        {
            _waitingTool = (record.Head, Time.MonotonicMs());
        }

        return Time.MonotonicMs() - _waitingTool.SinceMs >= AbandonedMs;
    }

    private void Rests(Rest? rest)
    {
        if (rest is { Text: var text } && rest != Rest && rest != Rest.Off)
        {
            LogLevel level = rest.Cause == Rest.TooManyDead ? LogLevel.Warning : LogLevel.Information;
            BalanceLogMessages.Rests(_logger, level, text);
        }

        Rest = rest;
    }

    private void OnPlan(PlanReport report)
    {
        (Rest, Newest) = (null, new(report.Plan.Before, report.Survey.Disks.Values.Sum(disks => disks.StrayBytes)));
        HashSet<string> subjects = [];
        foreach ((string subject, string text) in report.Notes())
        {
            if (subjects.Add(subject) && !_said.Contains(subject))
            {
                BalanceLogMessages.Found(_logger, text);
            }
        }

        _said = subjects;
    }

    /// <summary>The loads and the stray logs of the brokers at one check.</summary>
    internal sealed record Finding(IReadOnlyList<BrokerLoad> Loads, long StrayBytes);
}
