using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using KRaftSharp.Broker.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Faults;

namespace KRaftSharp.Testing.Services;

/// <summary>Runs the application's services as an orchestrator runs a process: after a crash, they start again.
/// Thread-safe.</summary>
/// <remarks>Code in this process cannot be killed. So a crash cancels its token, and the nodes neither execute nor
/// answer what it sends on its connections.</remarks>
/// <param name="expireMembers">Removes the members of all groups, as the session timeout would after a crash.</param>
internal sealed class ServiceRunner(Func<Task> expireMembers)
{
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly List<Func<CancellationToken, Task>> _services = [];
    private readonly List<ServiceRun> _runs = [];
    private readonly ConditionalWeakTable<ConnectionContext, StrongBox<ServiceRun?>> _owners = [];
    private readonly ConcurrentQueue<Exception> _failures = new();
    private volatile ServiceRun? _current;
    private volatile bool _isStopped;

    public bool HasServices => _current is not null;

    public IReadOnlyList<Exception> Failures => _failures.ToArray();

    public void Start(Func<CancellationToken, Task> service)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isStopped, this);
            _services.Add(service);
            if (_current is null)
            {
                Restart();
            }
            else if (!_current.HasCrashed)
            {
                Start(_current, service);
            }
        }
    }

    /// <summary>Lets the next end of the running services count as a crash, and not as their failure.</summary>
    public void ExpectEnd() => _current?.MayEnd = true;

    /// <summary>Returns when the services have been started again.</summary>
    public Task CrashAsync() => CrashAsync(
        _current ?? throw new InvalidOperationException("there is no service to crash; start one with StartService"),
        TimeSpan.Zero);

    /// <summary>Passes on a request, and then its response, unless its sender has crashed.</summary>
    public ValueTask<IApiMessage?> PassAsync(ClientRequest request, Func<ValueTask<IApiMessage?>> next) =>
        _owners.GetValue(request.Context.Connection, _ => new(_current)).Value switch
        {
            null => next(),
            { HasCrashed: true } run => request.AfterAsync(WaitAsync(request, run), next),
            var run => RespondAsync(request, run, next()),
        };

    /// <summary>Returns false if the request is lost with its sender, and true if it may go on.</summary>
    public Task<bool> SurvivesAsync(ClientRequest request) =>
        _owners.TryGetValue(request.Context.Connection, out var owner) && owner.Value is { HasCrashed: true } run
            ? WaitAsync(request, run)
            : Task.FromResult(true);

    /// <summary>Stops the services, and gives them some time to leave their groups.</summary>
    public async Task StopAsync()
    {
        Task ended;
        lock (_gate)
        {
            _isStopped = true;
            _runs.ForEach(static run => run.Dispose());
            ended = Task.WhenAll(_runs.Select(static run => run.Ended));
        }

        await ended.WaitAsync(StopTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async ValueTask<IApiMessage?> RespondAsync(
        ClientRequest request, ServiceRun run, ValueTask<IApiMessage?> handling)
    {
        IApiMessage? response = await handling;
        return !run.HasCrashed || await WaitAsync(request, run) ? response : request.Close();
    }

    // Holds a request of a crashed service, and returns true if it may go on. That happens only when the test is over,
    // so that the crashed code can end. If that code ends first, the request is dropped: a connection that is still
    // open then belongs to another client, which reconnects.
    private async Task<bool> WaitAsync(ClientRequest request, ServiceRun run) =>
        await request.WaitWhileAsync(() => !_isStopped && !run.Ended.IsCompleted, TimeProvider.System) && _isStopped;

    private Task CrashAsync(ServiceRun run, TimeSpan pause) => run.CrashAsync(async () =>
    {
        try
        {
            await Task.Delay(pause);
            await expireMembers();
        }
        finally
        {
            lock (_gate)
            {
                Restart();
            }
        }
    });

    private void Restart()
    {
        if (!_isStopped)
        {
            ServiceRun run = _current = new ServiceRun();
            _runs.Add(run);
            _services.ForEach(service => Start(run, service));
        }
    }

    private void Start(ServiceRun run, Func<CancellationToken, Task> service) => run.Start(service, reason =>
    {
        if (!run.MayEnd)
        {
            _failures.Enqueue(reason);
        }

        _ = CrashAsync(run, PauseAfterFailure);
    });
}
