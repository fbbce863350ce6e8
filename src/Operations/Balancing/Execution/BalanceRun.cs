using KRaftSharp.Client;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Operations.Balancing.Execution;

/// <summary>Balances a cluster: it plans, starts throttled moves step by step, elects the preferred leaders, and
/// restores the throttles.</summary>
/// <remarks>
/// <para>A run can take hours, and the CLI or the controller that owns it can die meanwhile. Its moves would continue,
/// and its throttles would stay for ever. So a run stores each move and each earlier throttle in the cluster
/// (<see cref="RunRecord"/>) before it changes anything, and a new run first adopts what an earlier owner has stored.
/// </para>
/// <para>Each step starts from the cluster's state, so it can be repeated after any failure, by this owner or the next.
/// Begin with <see cref="StepAsync"/>. See docs/internals/balancing.md.</para>
/// </remarks>
internal sealed class BalanceRun
{
    private const long MinPauseMs = 50;
    private const long MaxPauseMs = 1000;
    private const long PatienceMs = 60_000;

    /// <summary>The most plans that one run completes. Sizes can change as fast as plans are executed, and a run must
    /// end.</summary>
    private const int MaxRounds = 3;

    private readonly RunServices _services;
    private readonly RunStore _store;
    private readonly RunningMoves _running;
    private readonly RunThrottles _throttles;
    private readonly MoveQueue _queue = new();
    private readonly HashSet<int> _drained = [];
    private readonly bool _isAutomatic;

    /// <summary>The state for which the last plan was made: the brokers and the number of dropped moves. A change of it
    /// causes a new plan. Null if a plan is needed anyway.</summary>
    private string? _plannedFor;

    // The caller's plan, until it is used as the first one.
    private PlanReport? _given;
    private int _rounds;

    /// <summary>True if the last plan found nothing to do while no move was running.</summary>
    private bool _isFinal;

    /// <param name="head">See <see cref="RunHead.After"/>.</param>
    /// <param name="drained">The brokers to cordon and empty.</param>
    /// <param name="plan">The first plan, if the caller has made it.</param>
    public BalanceRun(RunServices services, RunHead head, IEnumerable<int> drained, PlanReport? plan = null)
    {
        (_services, _given, _isAutomatic) = (services, plan, head.Owner == RunHead.Automatic);
        _store = new RunStore(services.Cluster, head, services.ClientId);
        _running = new RunningMoves(services, Record);
        _throttles = new RunThrottles(services.Cluster, _store);
        Record.Cordons.UnionWith(drained);
    }

    /// <summary>After the end, this holds the work that is left for a successor.</summary>
    public RunRecord Record => _store.Record;

    /// <summary>The newest plan. After a complete run it describes the result.</summary>
    public PlanReport? Report { get; private set; }

    /// <summary>The reason why the run starts no move, or has ended early.</summary>
    public Rest? Rest { get; private set; }

    public int FinishedMoves => _running.Finished;

    public int SkippedMoves => _running.Skipped.Count;

    private IBalanceCluster Cluster => _services.Cluster;

    /// <param name="stop">Cancels the running moves. The run then cleans up and returns.</param>
    /// <exception cref="KafkaException">The cluster rejects a change, or has been unavailable for a minute.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        KafkaException? rejection = null;
        long pauseMs = MinPauseMs, workedMs = _services.Time.MonotonicMs();
        while (true)
        {
            int ended = _running.Finished + _running.Dropped;
            try
            {
                if (!await StepAsync(stop.IsCancellationRequested || rejection is not null))
                {
                    break;
                }

                workedMs = _services.Time.MonotonicMs();
            }
            catch (KafkaException error) when (rejection is null)
            {
                bool passes = error.IsRetriable || error.Code == ErrorCode.BrokerNotAvailable;
                if (passes && _services.Time.MonotonicMs() - workedMs > PatienceMs)
                {
                    throw;
                }

                rejection = passes ? null : error;
            }

            bool isQuiet = ended == _running.Finished + _running.Dropped;
            pauseMs = isQuiet ? Math.Min(pauseMs * 3 / 2, MaxPauseMs) : MinPauseMs;
            await _services.Time.DelayAsync(pauseMs);
        }

        if (rejection is not null)
        {
            throw rejection;
        }
    }

    /// <summary>Returns false when the run has ended.</summary>
    private async Task<bool> StepAsync(bool isStopping)
    {
        if (!await _store.ReadAsync())
        {
            Rest = Rest.Replaced;
            return false;
        }

        if (_store.IsInDoubt)
        {
            return true;
        }

        ClusterState state = await Cluster.DescribeAsync(_running.Topics);
        RunPermit permit = _services.Permit(state);
        Record.Head = Record.Head! with { Rate = permit.Rate };
        _drained.UnionWith(Record.Cordons);
        _drained.IntersectWith(state.Brokers.Select(broker => broker.Id));
        if (isStopping || Record.StoppedTerm >= Record.Head.Term)
        {
            Rest = Rest.Stopped;
            await _running.CancelAllAsync(state);
            return await EndAsync(state);
        }

        // A run first stores its head (see RunHead), and changes nothing else until a read returns that head. The read
        // shows that no other run has started at the same time and replaced this one.
        if (!_store.IsClaimed && (_store.IsStored || Record.HasWork || _queue.Count > 0))
        {
            await _store.SaveAsync();
            return true;
        }

        await CordonAsync(state);
        await _running.ObserveAsync(state);
        Rest? beside = Rest.BesideOperator(state, Record);
        Rest = beside ?? permit.Rest;
        if (Rest is not null)
        {
            _queue.Clear();
            (_plannedFor, _given) = (null, null);
        }
        else if (PlanKeyOf(state, permit) is var key && key != _plannedFor)
        {
            await PlanAsync(permit);
            _plannedFor = key;
        }

        if (Record.Moves.Count + _queue.Count == 0 && (Rest is not null || _isFinal))
        {
            return await EndAsync(state);
        }

        if (_store.IsClaimed)
        {
            await AdvanceAsync(state, maySet: beside is null);
        }

        return true;
    }

    private string PlanKeyOf(ClusterState state, RunPermit permit) => $"{_running.Dropped} " + string.Join(
        ',', state.Brokers.Select(one => $"{one.Id} {one.IsFenced} {one.IsCordoned || _drained.Contains(one.Id)}"))
        + string.Join(',', permit.Dead);

    private async Task PlanAsync(RunPermit permit)
    {
        if (_given is null)
        {
            Survey survey = (await Survey.TakeAsync(Cluster)).WithCordon([.. _drained, .. permit.Dead]);
            Report = new(survey, survey.Plan(id => Record.Owns(id, survey.State), _running.Skipped));
            _services.Planned?.Invoke(Report);
        }

        (Report, _given) = (_given ?? Report!, null);
        BalancePlan plan = Report.Plan;
        _queue.Clear();

        // Unevenly spread topics alone are not worth a run that no operator has asked for.
        if (_rounds < MaxRounds && plan.Cause > (_isAutomatic ? BalanceCause.Topics : BalanceCause.None))
        {
            _queue.Fill(plan, Report.Survey.State);
            Record.Head = Record.Head! with
            {
                Plan = new RunPlan(
                    Record.Head.Plan.Number + 1, _services.Time.WallClockMs(), plan.Moves.Count, plan.CopiedBytes,
                    plan.Cause, Report.Summary),
                MovesLeft = plan.Moves.Count,
                BytesLeft = plan.CopiedBytes,
            };
        }

        _isFinal = Record.Moves.Count + _queue.Count == 0;
    }

    /// <summary>Measures the running moves, and starts further ones.</summary>
    private async Task AdvanceAsync(ClusterState state, bool maySet)
    {
        var disks = await MoveProgress.DisksAsync(Cluster, state, Record.Moves.Values, _queue.Targets);
        _running.Measure(state, disks, Record.Head!.Rate);
        List<PlannedMove> moves = _queue.Take(
            Record.Moves.Values, state, id => disks.GetValueOrDefault(id)?.RoomBytes ?? -1);
        string? plannedFor = _plannedFor;
        if (moves.Count > 0)
        {
            // If this step fails, the taken moves are in neither the queue nor the cluster. The next step must then
            // plan again.
            _plannedFor = null;
            ClusterState now = await Cluster.DescribeAsync([.. moves.Select(move => move.Partition.Topic).Distinct()]);
            maySet = Rest.BesideOperator(now, Record) is null;

            // The state is read again, because a plan takes seconds. A broker can have restarted meanwhile, or the
            // automatic mode can have been switched off.
            bool mayStart = maySet && _services.Permit(now).Rest is null;
            plannedFor = moves.RemoveAll(move => !mayStart || !IsCurrent(move, now)) > 0 ? null : plannedFor;
            moves.ForEach(move => Record.Moves[move.Partition] = move);
        }
        else if (Record.Moves.Count == 0)
        {
            (plannedFor, _rounds) = (null, _rounds + 1);
        }

        Record.Head = Record.Head with
        {
            MovesLeft = _queue.Count + Record.Moves.Count,
            BytesLeft = _queue.Bytes + Record.Moves.Values.Sum(move => move.CopiedBytes),
        };
        await _throttles.ApplyAsync(state, Record.Head.Rate, maySet);
        await _running.StartAsync(moves);
        _plannedFor = plannedFor;
        _services.Progressed?.Invoke(Record.Head, _running.CopiedBytes);
    }

    private static bool IsCurrent(PlannedMove move, ClusterState state) =>
        state.Partitions.TryGetValue(move.Partition, out PartitionState? partition) && partition.Leader >= 0
        && (state.Reassignments.GetValueOrDefault(move.Partition)?.Target ?? partition.Replicas)
            .SequenceEqual(move.Current)
        && move.Replicas.All(state.IsLive);

    private async Task CordonAsync(ClusterState state)
    {
        // A pending cordon is dropped if its broker has been unregistered, so that a later broker with the same id does
        // not inherit it.
        Record.Cordons.IntersectWith(state.Brokers.Select(broker => broker.Id));
        foreach (int id in Record.Cordons.ToList())
        {
            ConfigResource broker = ConfigResource.Broker(id);
            if (await Cluster.DescribeConfigsAsync(broker) is not null)
            {
                await Cluster.AlterAsync(broker, [(BalanceConfigs.Cordon, BalanceConfigs.AllDirs)]);
                Record.Cordons.Remove(id);
            }
        }
    }

    private async Task<bool> EndAsync(ClusterState state)
    {
        if (Rest is null && (_running.Finished > 0 || !_isAutomatic || AreLeadersUneven(Report!)))
        {
            await Cluster.ElectPreferredAsync(Report!.Survey.State);
        }

        if (_store.IsStored)
        {
            await (Record.Moves.Count == 0 ? _throttles.RestoreAsync(state) : Task.CompletedTask);
            await _store.ReleaseAsync();
        }

        return false;
    }

    /// <summary>Counts the actual leaders, and not the preferred ones. After a broker's restart the preferred leaders
    /// are still even, but that broker leads nothing.</summary>
    private static bool AreLeadersUneven(PlanReport report)
    {
        Dictionary<int, int> led = report.Survey.State.Partitions.Values.CountBy(one => one.Leader).ToDictionary();
        return !Measure.Leaders.IsEven(
            [.. report.Plan.Before.Select(load => load with { Leaders = led.GetValueOrDefault(load.Broker.Id) })]);
    }
}
