using System.Runtime.ExceptionServices;
using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Finishes the records that a <see cref="Dispatcher"/> hands out, and halts its service at the first error
/// that is no interruption. Thread-safe.</summary>
internal abstract class LaneRunner(ServiceState state, WorkerMetrics metrics, CancellationToken stopping) : IDisposable
{
    private readonly CancellationTokenSource _halt = CancellationTokenSource.CreateLinkedTokenSource(stopping);
    private ExceptionDispatchInfo? _failure;

    /// <summary>Cancelled when the service stops or fails.</summary>
    public CancellationToken Halted => _halt.Token;

    /// <summary>Null for a handler of single records.</summary>
    public Batching? Batching { get; init; }

    /// <summary>The commits that store the crash counts of calls.</summary>
    public PromptCommits Commits { get; } = new(TimeProvider.System);

    /// <summary>True if the runner commits around each call, and not only after a crash.</summary>
    public virtual bool CountsEachCall => false;

    /// <summary>False if no record has to wait for an earlier one, not even for one with its key.</summary>
    public virtual bool KeepsOrder => true;

    public ServiceState State => state;

    protected WorkerMetrics Metrics => metrics;

    public void ThrowIfFailed() => Volatile.Read(ref _failure)?.Throw();

    /// <summary>Returns true if all current records of a lane are finished. Never throws.</summary>
    public async Task<bool> RunAsync(KeyLane lane)
    {
        try
        {
            await FinishAsync(lane);
            return true;
        }
        catch (Exception error)
        {
            if (lane.Running is { } running)
            {
                metrics.Count(WorkerMetrics.Abandoned, running[0], running.Count);
            }

            lane.Running = null;
            if (!lane.IsInterruptedBy(error))
            {
                Interlocked.CompareExchange(ref _failure, ExceptionDispatchInfo.Capture(error), null);
                await _halt.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return false;
        }
    }

    public virtual void Dispose() => _halt.Dispose();

    /// <summary>Lets the next records of a lane be committed.</summary>
    protected static void Release(ArraySegment<ConsumerRecord> part, KeyLane lane)
    {
        lane.Aborted.ThrowIfCancellationRequested();
        lane.Partition.Release(lane, part);
        lane.Running = null;
    }

    /// <summary>Handles or moves the current records of a lane, and calls <see cref="Release"/> for them.</summary>
    protected abstract ValueTask FinishAsync(KeyLane lane);
}
