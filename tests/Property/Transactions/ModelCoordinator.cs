using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Transactions;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tests.Property.Log;
using KRaftSharp.Tests.Property.Simulation.Clock;

namespace KRaftSharp.Tests.Property.Transactions;

/// <summary>The real transaction state over an in-memory log. A crash can lose the unreplicated tail.</summary>
internal sealed class ModelCoordinator : ITransactionMarkers
{
    public const int TimeoutMs = 3000;

    private readonly LogWorld _clock;
    private readonly PlantedFault _fault;
    private readonly short _firstEpoch;
    private readonly List<(TransactionLogKey Key, TransactionLogValue? Value)> _log = [];
    private readonly Queue<(int End, CoordinatorDecision Decision)> _waiting = [];
    private readonly List<MarkerJob> _jobs = [];
    private TransactionState _state = null!;
    private ShardTimers? _timers;
    private SimContext? _life;
    private int _committedTo;
    private int _term;

    /// <param name="firstEpoch">The epoch that a new id begins with.</param>
    public ModelCoordinator(LogWorld clock, PlantedFault fault, short firstEpoch)
    {
        _clock = clock;
        _fault = fault;
        _firstEpoch = firstEpoch;
        Start();
    }

    public long NextProducerId { get; set; } = 100;

    /// <summary>True if the producer is the current owner of its transactional id.</summary>
    public bool IsNewest(TransactionalProducerId producer) => _state.Find(producer.TransactionalId) is { } known
        && (known.NextProducerId >= 0
            ? (known.NextProducerId, (short)0)
            : (known.ProducerId, known.ProducerEpoch)) == (producer.ProducerId, producer.ProducerEpoch);

    /// <summary>The pending marker writes.</summary>
    public IReadOnlyList<MarkerJob> Jobs => _jobs;

    public bool IsQuiet => _jobs.Count == 0 && _waiting.Count == 0 && !_state.Known.Open.Any();

    public void Send(MarkerJob job) => _jobs.Add(job);

    public void Cancel(int coordinatorPartition, int coordinatorEpoch) =>
        _jobs.RemoveAll(job => job.CoordinatorEpoch <= coordinatorEpoch);

    public void Drop(MarkerJob job) => _jobs.Remove(job);

    public void Call<T>(
        Func<TransactionState, DeferredResponse<T>, CoordinatorDecision> operation, Action<T> onResponse)
        where T : class
    {
        DeferredResponse<T> response = new();
        int term = _term;
        Run(operation(_state, response), isTimer: false);

        // An awaiter would continue on another thread if a timer, which has a context of its own, sets the response.
        _ = response.Task.ContinueWith(
            _ => Hear(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

        void Hear()
        {
            if (term == _term && response.Task.GetAwaiter().GetResult().Value is { } value)
            {
                onResponse(value);
            }
        }
    }

    /// <summary>Commits all written records.</summary>
    public void Replicate()
    {
        _committedTo = _log.Count;
        while (_waiting.TryPeek(out var first) && first.End <= _committedTo)
        {
            _waiting.Dequeue();
            first.Decision.Committed?.Invoke();
        }
    }

    /// <summary>Simulates a failover, with or without the unreplicated tail.</summary>
    public void Crash(bool losesTail)
    {
        _life!.End();
        _state.Unloaded();
        _timers!.Dispose();
        _waiting.Clear();
        if (losesTail)
        {
            _log.RemoveRange(_committedTo, _log.Count - _committedTo);
        }

        Start();
    }

    private void Start()
    {
        _term++;
        _life = new SimContext(_clock.Scheduler, "coordinator", 1);
        var time = new SimTimeProvider(_clock.Scheduler, _life, TimeSpan.Zero, 0);
        _timers = new ShardTimers(time, operation => Run(operation(), isTimer: true));
        _state = new TransactionState(0, _timers, new TransactionServices
        {
            Options = new TransactionOptions { AbortIntervalMs = 500, FirstEpoch = _firstEpoch },
            Markers = this,
            WallClockMs = time.WallClockMs,
            ServerVersion = static () => TransactionRules.EpochBumpVersion,
            CoordinatorEpoch = _ => _term,
            Run = (_, operation) => Run(operation(_state), isTimer: false),
        });
        for (int i = 0; i < _log.Count; i++)
        {
            _state.Replay(i, _log[i].Key, Copy(_log[i].Value), null);
        }

        _state.Loaded();
    }

    private void Run(CoordinatorDecision decision, bool isTimer)
    {
        foreach (CoordinatorRecord record in decision.Records)
        {
            var value = (TransactionLogValue?)record.Value;
            bool forgetsEpoch = isTimer && _fault == PlantedFault.TimeoutKeepsTheEpoch
                && value?.TransactionStatus == (sbyte)TransactionStatus.PrepareAbort;
            if (forgetsEpoch)
            {
                value = Copy(value)!;
                value.ProducerEpoch--;
            }

            _log.Add(((TransactionLogKey)record.Key, value));
            _state.Replay(_log.Count, record.Key, value, null);
        }

        if (ForgetsToWait(decision))
        {
            decision.Committed?.Invoke();
            return;
        }

        _waiting.Enqueue((_log.Count, decision));

        bool ForgetsToWait(CoordinatorDecision made) =>
            _fault == PlantedFault.MarkersBeforeTheDecision && made.Records.Count > 0;
    }

    private static TransactionLogValue? Copy(TransactionLogValue? value) =>
        value is null ? null : TransactionMetadata.Of("", value).ToValue(1);
}
