using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Live;

/// <summary>Broadcasts metadata changes, and a cluster overview once a second. Idle without subscribers.
/// </summary>
internal sealed class EventHub : IAsyncDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly AdminServices _services;
    private readonly Overview _overview;
    private readonly Lock _lock = new();
    private readonly List<EventBacklog> _listeners = [];
    private readonly CancellationTokenSource _stopped = new();
    private Task _sampling = Task.CompletedTask;

    public EventHub(AdminServices services)
    {
        _services = services;
        _overview = new Overview(services);
        services.Tail.Committed = OnCommitted;
        services.Tail.LeaderChanged = OnLeaderChanged;
    }

    private int ListenerCount
    {
        get
        {
            lock (_lock)
            {
                return _listeners.Count;
            }
        }
    }

    /// <summary>Subscribes to future events. The caller must release the backlog with
    /// <see cref="Unsubscribe"/>.</summary>
    public EventBacklog Subscribe()
    {
        EventBacklog backlog = new(MetadataTail.MaxBytes);
        lock (_lock)
        {
            _listeners.Add(backlog);
            if (_sampling.IsCompleted)
            {
                _sampling = Task.Run(SampleAsync);
            }
        }

        return backlog;
    }

    public void Unsubscribe(EventBacklog backlog)
    {
        lock (_lock)
        {
            _listeners.Remove(backlog);
        }
    }

    /// <summary>Collects the current cluster overview.</summary>
    public Task<OverviewData> TakeAsync() => _overview.TakeAsync();

    public async ValueTask DisposeAsync()
    {
        await _stopped.CancelAsync();
        lock (_lock)
        {
            foreach (EventBacklog listener in _listeners)
            {
                listener.Complete();
            }
        }

        await _sampling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopped.Dispose();
    }

    private async Task SampleAsync()
    {
        using PeriodicTimer timer = new(Period, _services.Time);
        while (ListenerCount > 0 && !_stopped.IsCancellationRequested)
        {
            // A sample never ends in a node that a test has killed.
            Broadcast("sample", await TakeAsync().WaitAsync(_stopped.Token), AdminJson.Default.OverviewData);
            if (!await timer.WaitForNextTickAsync(_stopped.Token))
            {
                return;
            }
        }
    }

    private void OnCommitted(IReadOnlyList<MetadataEntry> entries)
    {
        foreach (ServerEvent message in ListenerCount > 0 ? ServerEvent.Of(entries) : [])
        {
            Broadcast(message);
        }
    }

    private void OnLeaderChanged(LeaderAndEpoch leader) =>
        Broadcast("leader", new LeaderData(leader.LeaderId, leader.Epoch), AdminJson.Default.LeaderData);

    private void Broadcast<T>(string name, T data, JsonTypeInfo<T> type) =>
        Broadcast(new ServerEvent(name, JsonSerializer.SerializeToUtf8Bytes(data, type)));

    private void Broadcast(ServerEvent message)
    {
        lock (_lock)
        {
            foreach (EventBacklog listener in _listeners)
            {
                listener.Add(message);
            }
        }
    }
}
