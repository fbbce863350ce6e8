namespace KRaftSharp.Testing.Services;

/// <summary>One run of the application's services, from their start to their stop or crash, like the lifetime of a
/// process. Thread-safe.</summary>
internal sealed class ServiceRun : IDisposable
{
    // The time between the failure of a host and the simulated crash. A host may still commit offsets while it stops,
    // and that commit can be the bug that the test should find.
    private static readonly TimeSpan HostStopTime = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _gate = new();
    private Task _all = Task.CompletedTask;
    private Task? _crash;

    /// <summary>Completes when the code of all its services has returned.</summary>
    public Task Ended => Volatile.Read(ref _all);

    public bool HasCrashed => Volatile.Read(ref _crash) is not null;

    /// <summary>True once a sweep has injected a fault that may end even a correct service. Such an end counts as a
    /// crash, and not as a failure of the service.</summary>
    public bool MayEnd { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Runs a service on a thread of its own, which it may block.</summary>
    /// <param name="failed">Takes the reason if it ends before it is asked to.</param>
    public void Start(Func<CancellationToken, Task> service, Action<Exception> failed)
    {
        CancellationToken stopping = _stopping.Token;
        Task<Task> begun = Task.Factory.StartNew(
            RunAsync, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        Task ended = begun.Unwrap().ContinueWith(
            task => End(task.Exception?.InnerException
                ?? new InvalidOperationException("the service has returned before it was asked to stop; a generic "
                    + "host does that after it has logged the exception of a BackgroundService")),
            TaskScheduler.Default);
        lock (_gate)
        {
            _all = Task.WhenAll(_all, ended);
        }

        Task RunAsync()
        {
            HostWatch.Begin(failure => new CancellationTokenSource(HostStopTime).Token.Register(() => End(failure)));
            return service(stopping);
        }

        void End(Exception reason)
        {
            if (!stopping.IsCancellationRequested)
            {
                failed(reason);
            }
        }
    }

    /// <summary>Marks the run as crashed, and asks its code to stop. Only the first call recovers; the others wait
    /// for it.</summary>
    public Task CrashAsync(Func<Task> recover)
    {
        Task<Task> crash = new(recover);
        Task first = crash.Unwrap();
        if (Interlocked.CompareExchange(ref _crash, first, null) is { } earlier)
        {
            return earlier;
        }

        Dispose();
        crash.Start(TaskScheduler.Default);
        return first;
    }

    /// <summary>Asks its code to stop. The callbacks of the token run elsewhere, because they may block.</summary>
    public void Dispose() => _ = _stopping.CancelAsync();
}
