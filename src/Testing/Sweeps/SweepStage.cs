using System.Diagnostics;
using System.Runtime.CompilerServices;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Faults;

namespace KRaftSharp.Testing.Sweeps;

/// <summary>Watches the application's requests during one run of a <see cref="FaultSweep"/>, and injects that run's
/// fault. Thread-safe.</summary>
/// <remarks>A step is a write, a commit, or another piece of the application's work (<see cref="SweepStep"/>). The
/// first run has no fault, and only notes the steps. Each later run has one <see cref="SweepCase"/>, such as a crash
/// before the second write. This class counts the steps, and lets that fault (the mishap) happen when its step comes.
/// See docs/develop/testing.md.</remarks>
/// <param name="chosen">Null for the run without a fault.</param>
/// <param name="commitWait">How long a crash before a write waits for a commit that overtakes that write.</param>
internal sealed class SweepStage(KafkaTestCluster cluster, SweepCase? chosen, TimeSpan commitWait)
{
    private static readonly TimeSpan ClientReaction = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan AckDelay = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly StepCounter _counter = new();
    private readonly List<SweepStep> _steps = [];
    private readonly TaskCompletionSource _committed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long? _firstUncommittedWrite;
    private SweepRefusal? _refusal;
    private bool _isTaken;

    /// <summary>The mishap in plain words. Null until it has happened.</summary>
    public string? Story { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>The longest time from a write to the next commit.</summary>
    public TimeSpan CommitGap { get; private set; }

    /// <summary>The part of the mishap that outlasts its step: the end of a node, or of a rebalance.</summary>
    public Task Aftermath { get; private set; } = Task.CompletedTask;

    /// <summary>Ends the counting, and returns the steps. What the services do while they stop is no step, because no
    /// assertion follows it.</summary>
    public IReadOnlyList<SweepStep> End()
    {
        lock (_gate)
        {
            _ended.TrySetResult();
            return _steps;
        }
    }

    public ValueTask<IApiMessage?> InterceptAsync(ClientRequest request, Func<ValueTask<IApiMessage?>> next) =>
        Note(() => _counter.Count(request)) switch
        {
            (null, _) => request.Traffic == Traffic.Reads ? DeliverAsync(next()) : next(),
            ({ } step, IsChosen: true) => HappenAsync(request, step, next),
            ({ Kind: StepKind.Commit }, _) when Story is not null => NoteCommitAsync(next()),
            ({ Kind: StepKind.Write }, _) when Volatile.Read(ref _refusal) is { } refusal
                && refusal.Refuses(request) => Refusals.RefuseAsync(request, refusal.Rule),
            _ => next(),
        };

    /// <summary>Does not return if the service crashes here, because the work must not be done.</summary>
    public async Task StepAsync(string name)
    {
        if (Note(() => _counter.Count(name)) is not ({ } step, IsChosen: true))
        {
            return;
        }

        if (chosen!.Mishap == Mishap.Rebalance)
        {
            await RebalanceAsync(step);
            return;
        }

        Begin(step);
        if (chosen.Mishap == Mishap.Fail)
        {
            throw new StepTimeoutException(name);
        }

        await CrashAsync(commitWait);

        // The service's code can block, so it must not go on in the thread that closes the cluster.
        await _ended.Task.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        throw new OperationCanceledException("the service has crashed");
    }

    private void Begin(SweepStep step)
    {
        Story = chosen!.StoryOf(step);
        if (chosen.MayEndService)
        {
            cluster.Services.ExpectEnd();
        }
    }

    private (SweepStep? Step, bool IsChosen) Note(Func<SweepStep?> count)
    {
        lock (_gate)
        {
            if (_ended.Task.IsCompleted || count() is not { } step)
            {
                return (null, false);
            }

            _steps.Add(step);
            if (step.Kind is StepKind.Write or StepKind.Step)
            {
                _firstUncommittedWrite ??= Stopwatch.GetTimestamp();
            }
            else if (step.Kind != StepKind.Read && _firstUncommittedWrite is { } since)
            {
                TimeSpan gap = Stopwatch.GetElapsedTime(since);
                (CommitGap, _firstUncommittedWrite) = (gap > CommitGap ? gap : CommitGap, null);
            }

            bool isChosen = !_isTaken && chosen?.IsAt(step) == true;
            _isTaken |= isChosen;
            return (step, isChosen);
        }
    }

    private ValueTask<IApiMessage?> HappenAsync(
        ClientRequest request, SweepStep step, Func<ValueTask<IApiMessage?>> next)
    {
        if (chosen!.Mishap is Mishap.LoseAck or Mishap.LateAck or Mishap.CrashAfter or Mishap.KillNode)
        {
            return HappenAfterAsync(request, step, next());
        }

        if (chosen.Mishap == Mishap.Rebalance)
        {
            return request.AfterAsync(RebalanceAsync(step), next);
        }

        Begin(step);
        return chosen.Mishap switch
        {
            Mishap.Refuse or Mishap.RefuseOnce or Mishap.Retry => RefuseAsync(request, next),
            Mishap.Redeliver => request.AfterAsync(ExpireAsync(request), next),
            Mishap.Fence => request.AfterAsync(FenceAsync(((EndTxnRequest)request.Message).TransactionalId), next),
            _ => request.AfterAsync(CrashAsync(request, step.Kind == StepKind.Write ? commitWait : default), next),
        };
    }

    private async ValueTask<IApiMessage?> RefuseAsync(ClientRequest request, Func<ValueTask<IApiMessage?>> next)
    {
        int failures = cluster.ServiceFailures.Count;
        SweepRefusal refusal = new(
            chosen!.Mishap, () => _committed.Task.IsCompleted || cluster.ServiceFailures.Count > failures);
        bool isRefused = refusal.Refuses(request);
        Volatile.Write(ref _refusal, refusal);
        IApiMessage? response = await (isRefused ? Refusals.RefuseAsync(request, refusal.Rule) : next());

        // Delay the error, so that the application has time to send its next write. Only a write that is sent before
        // the error arrives can overtake this one.
        await Task.Delay(chosen.Mishap == Mishap.Refuse ? TimeSpan.Zero : ClientReaction);
        return response;
    }

    private async ValueTask<IApiMessage?> DeliverAsync(ValueTask<IApiMessage?> handling)
    {
        IApiMessage? response = await handling;
        if (response is FetchResponse fetched && Note(() => _counter.Count(fetched)) is ({ } step, IsChosen: true))
        {
            await RebalanceAsync(step);
        }

        return response;
    }

    private Task<bool> RebalanceAsync(SweepStep step)
    {
        SweepRebalance rebalance = new(cluster, step.Kind);
        Aftermath = rebalance.RunAsync(() => Begin(step), ClientReaction);
        return rebalance.Released;
    }

    private async Task<bool> FenceAsync(string id)
    {
        await Quietly(cluster.Deadline.RepeatAsync(
            static () => "a producer to be fenced",
            async limit => (await cluster.Own.Admin.Transactions.FenceAsync([id], limit))[id].Value));
        return true;
    }

    private async ValueTask<IApiMessage?> HappenAfterAsync(
        ClientRequest request, SweepStep step, ValueTask<IApiMessage?> handling)
    {
        IApiMessage? response = await handling;

        // If the request has failed, for example at a leader change, the client will retry it. So save the fault for
        // the retry. A write with acks=0 has no response, and counts as stored.
        if (response is not null && !FaultInterceptor.IsSuccess(response))
        {
            lock (_gate)
            {
                _isTaken = false;
            }

            return response;
        }

        Begin(step);
        switch (chosen!.Mishap)
        {
            case Mishap.LateAck:
                await Task.Delay(AckDelay);
                return response;
            case Mishap.CrashAfter:
                return await CrashAsync(request, TimeSpan.Zero) ? response : request.Close();
            case Mishap.KillNode:
                Aftermath = Task.Run(cluster.Nodes[request.NodeId - 1].KillAsync);
                return request.Close();
            default:
                return request.Close();
        }
    }

    private async ValueTask<IApiMessage?> NoteCommitAsync(ValueTask<IApiMessage?> handling)
    {
        IApiMessage? response = await handling;
        _committed.TrySetResult();
        return response;
    }

    private async Task<bool> ExpireAsync(ClientRequest request)
    {
        await Quietly(cluster.Deadline.RepeatAsync(
            static () => "a member to expire",
            limit => cluster.Group(request.Group!).ExpireAsync(request.ClientId, limit)));
        return true;
    }

    private async Task<bool> CrashAsync(ClientRequest request, TimeSpan wait)
    {
        await CrashAsync(wait);
        return await cluster.Services.SurvivesAsync(request);
    }

    private async Task CrashAsync(TimeSpan wait)
    {
        await Quietly(_committed.Task.WaitAsync(wait));
        await Quietly(cluster.Services.CrashAsync());
    }

    // Ignores the task's exception, because the scenario can end meanwhile, which disposes the cluster.
    private static ConfiguredTaskAwaitable Quietly(Task task) =>
        task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
