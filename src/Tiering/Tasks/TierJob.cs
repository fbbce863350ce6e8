using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tiering.Status;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>A task that each round of <c>TierManager</c> starts, unless it is still running. It keeps its last error.
/// Thread-safe.</summary>
/// <param name="name">The subject of a report, such as "orders-0: copying".</param>
internal sealed class TierJob(string name, Func<Task> work, TierServices services, StoreGate gate)
{
    private int _isRunning;
    private volatile string? _error;

    /// <summary>The cause for which the last run failed, or null.</summary>
    public string? Error => _error;

    /// <summary>Cancelled when no further run is due.</summary>
    public CancellationToken Ended { get; init; }

    public void Start()
    {
        if (Interlocked.Exchange(ref _isRunning, 1) == 0)
        {
            RunAsync().OwnedBy(services.OnFatalError);
        }
    }

    private async Task RunAsync()
    {
        ObjectStoreException? error = await services.AttemptAsync(work);
        if (error is not null)
        {
            gate.Doubt();
        }

        _error = error?.Message;
        services.Conditions.Report(TierConditions.Task, name, error is null ? null : new($"{name} failed: {_error}")
        {
            IsGone = () => Ended.IsCancellationRequested,
        });
        Volatile.Write(ref _isRunning, 0);
    }
}
