using System.Diagnostics;
using System.Runtime.CompilerServices;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Faults;

namespace KRaftSharp.Testing.Sweeps;

/// <summary>Notes the steps of one run of a sweep, and lets its mishap happen at one of them. Thread-safe.</summary>
/// <param name="chosen">Null for the run without a fault.</param>
/// <param name="commitWait">How long a crash before a write waits for a commit that overtakes that write.</param>
internal sealed class SweepStage(KafkaTestCluster cluster, SweepCase? chosen, TimeSpan commitWait)
{
    private static readonly TimeSpan AckDelay = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly StepCounter _counter = new();
    private readonly List<SweepStep> _steps = [];
    private readonly TaskCompletionSource _committed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long? _firstUncommittedWrite;
    private bool _isTaken;
    private bool _isEnded;

    /// <summary>What has happened, in plain words. Null until the mishap has.</summary>
    public string? Story { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>The longest time from a write to the next commit.</summary>
    public TimeSpan CommitGap { get; private set; }

    /// <summary>The end of a killed node.</summary>
    public Task Kill { get; private set; } = Task.CompletedTask;

    /// <summary>Returns the steps. What the services do while they stop is none, because no assertion follows it.
    /// </summary>
    public IReadOnlyList<SweepStep> End()
    {
        lock (_gate)
        {
            _isEnded = true;
            return _steps;
        }
    }

    public ValueTask<IApiMessage?> InterceptAsync(ClientRequest request, Func<ValueTask<IApiMessage?>> next) =>
        Note(request) switch
        {
            (null, _) => next(),
            ({ } step, IsChosen: true) => HappenAsync(request, step, next),
            ({ Kind: StepKind.Commit }, _) when Story is not null => NoteCommitAsync(next()),
            _ => next(),
        };

    private (SweepStep? Step, bool IsChosen) Note(ClientRequest request)
    {
        lock (_gate)
        {
            if (_isEnded || _counter.Count(request) is not { } step)
            {
                return (null, false);
            }

            _steps.Add(step);
            if (step.Kind == StepKind.Write)
            {
                _firstUncommittedWrite ??= Stopwatch.GetTimestamp();
            }
            else if (_firstUncommittedWrite is { } since)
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
        if (chosen!.Mishap is not (Mishap.Refuse or Mishap.Redeliver or Mishap.CrashBefore))
        {
            return HappenAfterAsync(request, step, next());
        }

        Story = chosen.StoryOf(step);
        return chosen.Mishap switch
        {
            Mishap.Refuse => Refusals.RefuseAsync(request, FaultKind.RefuseWrites.Rule),
            Mishap.Redeliver => request.AfterAsync(ExpireAsync(request), next),
            _ => request.AfterAsync(CrashAsync(request, step.Kind == StepKind.Write ? commitWait : default), next),
        };
    }

    private async ValueTask<IApiMessage?> HappenAfterAsync(
        ClientRequest request, SweepStep step, ValueTask<IApiMessage?> handling)
    {
        IApiMessage? response = await handling;

        // A write with acks=0 has no response. An error, such as that of a new leader, is followed by another try.
        if (response is not null && !FaultInterceptor.IsSuccess(response))
        {
            lock (_gate)
            {
                _isTaken = false;
            }

            return response;
        }

        Story = chosen!.StoryOf(step);
        switch (chosen.Mishap)
        {
            case Mishap.LateAck:
                await Task.Delay(AckDelay);
                return response;
            case Mishap.CrashAfter:
                return await CrashAsync(request, TimeSpan.Zero) ? response : request.Close();
            case Mishap.KillNode:
                Kill = Task.Run(cluster.Nodes[request.NodeId - 1].KillAsync);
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
        await Quietly(_committed.Task.WaitAsync(wait));
        await Quietly(cluster.Services.CrashAsync());
        return await cluster.Services.SurvivesAsync(request);
    }

    // The scenario can end meanwhile, and take the cluster with it.
    private static ConfiguredTaskAwaitable Quietly(Task task) =>
        task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
