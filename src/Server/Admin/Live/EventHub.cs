using System.Text.Json;
using System.Threading.Channels;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Live;

/// <summary>Broadcasts metadata changes, and a cluster overview once a second. Idle without subscribers. A slow
/// subscriber loses its oldest events.</summary>
internal sealed class EventHub : IAsyncDisposable
{
    private const int Backlog = 512;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly AdminServices _services;
    private readonly Overview _overview;
    private readonly Lock _lock = new();
    private readonly List<Channel<ServerEvent>> _listeners = [];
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

    /// <summary>Subscribes to future events. The caller must release the channel with
    /// <see cref="Unsubscribe"/>.</summary>
    public Channel<ServerEvent> Subscribe()
    {
        Channel<ServerEvent> channel = Channel.CreateBounded<ServerEvent>(
            new BoundedChannelOptions(Backlog) { FullMode = BoundedChannelFullMode.DropOldest });
        lock (_lock)
        {
            _listeners.Add(channel);
            if (_sampling.IsCompleted)
            {
                _sampling = Task.Run(SampleAsync);
            }
        }

        return channel;
    }

    public void Unsubscribe(Channel<ServerEvent> channel)
    {
        lock (_lock)
        {
            _listeners.Remove(channel);
        }
    }

    /// <summary>Collects the current cluster overview.</summary>
    public Task<OverviewData> TakeAsync() => _overview.TakeAsync();

    public async ValueTask DisposeAsync()
    {
        await _stopped.CancelAsync();
        lock (_lock)
        {
            foreach (Channel<ServerEvent> listener in _listeners)
            {
                listener.Writer.TryComplete();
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
            OverviewData sample = await TakeAsync();
            Broadcast(new ServerEvent("sample", JsonSerializer.Serialize(sample, AdminJson.Default.OverviewData)));
            if (!await timer.WaitForNextTickAsync(_stopped.Token))
            {
                return;
            }
        }
    }

    private void OnCommitted(IReadOnlyList<MetadataEntry> entries)
    {
        if (ListenerCount == 0)
        {
            return;
        }

        // JSON serialization is too slow for the quorum's strand.
        ThreadPool.UnsafeQueueUserWorkItem(
            state => state.hub.Broadcast(ServerEvent.Of(state.entries)),
            (hub: this, entries), preferLocal: false);
    }

    private void OnLeaderChanged(LeaderAndEpoch leader) => Broadcast(new ServerEvent("leader", JsonSerializer.Serialize(
        new LeaderData(leader.LeaderId, leader.Epoch), AdminJson.Default.LeaderData)));

    private void Broadcast(ServerEvent message)
    {
        lock (_lock)
        {
            foreach (Channel<ServerEvent> listener in _listeners)
            {
                listener.Writer.TryWrite(message);
            }
        }
    }
}

/// <summary>One event of the stream.</summary>
/// <param name="Data">JSON on one line.</param>
internal readonly record struct ServerEvent(string Name, string Data, IReadOnlyList<MetadataEntry>? Entries = null)
{
    public static ServerEvent Of(IReadOnlyList<MetadataEntry> entries)
    {
        IReadOnlyList<MetadataRecordData> views = [.. entries.Select(entry => entry.View())];
        string json = JsonSerializer.Serialize(views, AdminJson.Default.IReadOnlyListMetadataRecordData);
        return new ServerEvent("metadata", json, entries);
    }

    /// <summary>Returns the data without the records that a caller may not see.</summary>
    public string DataFor(AdminCaller caller, TopicsImage topics) =>
        Entries is null || Entries.All(entry => entry.IsVisibleTo(caller, topics))
            ? Data
            : Of([.. Entries.Where(entry => entry.IsVisibleTo(caller, topics))]).Data;
}
