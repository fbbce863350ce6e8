using System.Collections.Immutable;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Metadata;

/// <summary>Owns the broker channels and the cached cluster metadata.</summary>
/// <remarks>Thread-safe. One lock guards the channels and the tracked topics. No other lock is taken under
/// it.</remarks>
internal sealed class ClusterClient : IAsyncDisposable
{
    // A hanging broker must not delay the discovery of new leaders.
    private static readonly TimeSpan RefreshTimeout = TimeSpan.FromSeconds(5);

    private readonly ClientRuntime _runtime;
    private readonly ClientOptions _options;
    private readonly IReadOnlyList<BrokerAddress> _bootstrap;
    private readonly Dictionary<(BrokerAddress Address, ChannelLane Lane), IBrokerChannel> _channels = [];
    private readonly SortedSet<string> _topics = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private readonly ILogger _logger;
    private readonly StallMonitor _stalls;
    private ClusterView _view = ClusterView.Empty;
    private volatile BrokerAddress[] _describedBrokers = [];
    private Task? _running;
    private Task? _queued;
    private bool _closed;
    private bool _wantsAll;

    public ClusterClient(ClientOptions options, ClientRuntime runtime)
    {
        _options = options;
        _runtime = runtime;
        _bootstrap = options.ParseBootstrap();
        _logger = options.Loggers.CreateLogger(ClientLogMessages.MetadataCategory);
        _stalls = new StallMonitor(this);
        Rng = new Prng(runtime.Seed);
        Waits = new ClientWaits(options, runtime);
        Bootstrap = new BootstrapState(
            options.BootstrapTimeout, options is { HasConfiguredCallTimeout: true, ConfiguredBootstrapTimeout: null });
    }

    public ClientRuntime Runtime => _runtime;

    public ClientOptions Options => _options;

    public Prng Rng { get; }

    public BootstrapState Bootstrap { get; }

    public ClientWaits Waits { get; }

    /// <summary>The latest cluster metadata.</summary>
    public ClusterView View => Volatile.Read(ref _view);

    /// <summary>The time of the last refresh, on the runtime's clock.</summary>
    public long RefreshedAtMs { get; private set; }

    /// <summary>True when metadata requests may create topics (<c>allow.auto.create.topics</c>).</summary>
    public bool AllowAutoTopicCreation { get; init; }

    /// <summary>The broker that requests for any broker try first. The admin client sets it to a broker that has just
    /// responded, because the metadata may list dead ones, or to the next bootstrap server.</summary>
    public BrokerAddress? Favourite { get; set; }

    /// <summary>Returns the channel to a broker; null if the broker is unknown.</summary>
    public IBrokerChannel? ChannelTo(int nodeId) =>
        View.Brokers.TryGetValue(nodeId, out BrokerNode? node) ? ChannelTo(node.Address) : null;

    /// <summary>Returns the channel to an address. Each lane has its own connection.</summary>
    public IBrokerChannel ChannelTo(BrokerAddress address, ChannelLane lane = ChannelLane.Shared)
    {
        _stalls.Watch();
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_closed, this);
            if (!_channels.TryGetValue((address, lane), out IBrokerChannel? channel))
            {
                channel = _runtime.Connector.Open(address);
                (channel as BrokerSocketChannel)?.OnUnconfirmedLoss = () => _ = RefreshQuietlyAsync();
                _channels.Add((address, lane), channel);
            }

            return channel;
        }
    }

    /// <summary>Returns the channels with pending requests, except probes.</summary>
    public List<IAbortableChannel> BusyChannels()
    {
        List<IBrokerChannel> channels;
        lock (_gate)
        {
            channels = [.. _channels.Where(one => one.Key.Lane != ChannelLane.Probe).Select(one => one.Value)];
        }

        return [.. channels.OfType<IAbortableChannel>().Where(channel => channel.InFlight > 0)];
    }

    /// <summary>Fails the pending requests to these brokers, so that they are retried elsewhere.</summary>
    public void Leave(List<BrokerAddress> fenced) =>
        BusyChannels().FindAll(channel => fenced.Contains(channel.Address)).ForEach(channel => channel.Abort());

    /// <summary>Makes the next request go to the next bootstrap server, because this one could not serve the last. If
    /// this server is tried again, the client connects to the next address of its host name.</summary>
    public void PassOver(BrokerAddress server)
    {
        Favourite = _bootstrap.Distinct().SkipWhile(other => other != server).Skip(1).FirstOrDefault(_bootstrap[0]);
        if (ChannelTo(server) is BrokerSocketChannel { InFlight: 0 } channel)
        {
            channel.SkipAddress();
        }
    }

    /// <summary>Applies a leader hint from a response (KIP-951).</summary>
    public void LearnLeader(TopicPartition partition, int leaderId, int leaderEpoch, BrokerNode? endpoint)
    {
        lock (_gate)
        {
            ClusterView view = _view;
            if (endpoint is not null && !view.Brokers.ContainsKey(endpoint.Id))
            {
                view = view with { Brokers = view.Brokers.SetItem(endpoint.Id, endpoint) };
            }

            if (leaderId >= 0 && view.Brokers.ContainsKey(leaderId))
            {
                Volatile.Write(ref _view, view.WithLeader(partition, leaderId, leaderEpoch));
            }
        }
    }

    /// <summary>Returns a topic's metadata. Fetches it and tracks the topic if it is not cached.</summary>
    /// <exception cref="KafkaException">The topic does not exist, or the deadline has passed.</exception>
    public async ValueTask<TopicView> TopicAsync(string topic, long deadlineMs, CancellationToken cancellation)
    {
        for (int attempt = 1; ; attempt++)
        {
            if (View.Topics.TryGetValue(topic, out TopicView? known)
                && known.Error == ErrorCode.None && known.Partitions.Count > 0)
            {
                return known;
            }

            ErrorCode error = known?.Error ?? ErrorCode.None;
            if (error == ErrorCode.UnknownTopicOrPartition && !AllowAutoTopicCreation && attempt > 3)
            {
                throw new KafkaException(error, $"topic '{topic}' does not exist");
            }

            if (attempt > 1 && error != ErrorCode.None && !ErrorCodes.IsRetriable(error))
            {
                throw new KafkaException(error, $"topic '{topic}': {ErrorCodes.Message(error)}");
            }

            ThrowIfUnreachable(deadlineMs);
            TrackTopic(topic);
            KafkaException? failure = await TryRefreshAsync(deadlineMs, cancellation).NoContext();
            if (failure is not null && _runtime.NowMs >= deadlineMs)
            {
                throw failure;
            }

            string reason = failure is null
                ? $"topic '{topic}' is not known to the cluster"
                : $"no metadata for topic '{topic}': {failure.Message}";
            if (View.Topics.TryGetValue(topic, out known) && known.Error == ErrorCode.None
                && known.Partitions.Count > 0)
            {
                return known;
            }

            await BackOffAsync(attempt, deadlineMs, reason, cancellation).NoContext();
        }
    }

    /// <summary>Like <see cref="TopicAsync"/>, but refreshes cached metadata first, if a broker responds.</summary>
    public async ValueTask<TopicView> CurrentTopicAsync(string topic, long deadlineMs, CancellationToken cancellation)
    {
        if (IsKnown(topic))
        {
            await TryRefreshAsync(deadlineMs, cancellation).NoContext();
        }

        return await TopicAsync(topic, deadlineMs, cancellation).NoContext();
    }

    /// <summary>Includes a topic in future metadata requests.</summary>
    public void TrackTopic(string topic)
    {
        lock (_gate)
        {
            _topics.Add(topic);
        }
    }

    /// <summary>Includes all topics in future metadata requests.</summary>
    public void TrackAllTopics()
    {
        lock (_gate)
        {
            _wantsAll = true;
        }
    }

    /// <summary>Refreshes the metadata of the tracked topics.</summary>
    /// <remarks>Calls that arrive during a refresh share the next one.</remarks>
    /// <exception cref="KafkaException">No broker responded.</exception>
    public Task RefreshAsync()
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_closed, this);
            if (_running is null || _running.IsCompleted)
            {
                return _running = RefreshOnceAsync();
            }

            // Share the refresh that is queued behind the running one. _queued can also hold a completed task, if the
            // running refresh ended just as that task was being queued. Queue a new refresh then.
            return _queued is { IsCompleted: false } ? _queued : _queued = RefreshAfterAsync(_running);
        }
    }

    /// <summary>Tries the known brokers, then the bootstrap servers, until one responds.</summary>
    /// <remarks>Each address is tried once. The caller retries, and disposes the response. See also
    /// <see cref="BrokerRace"/>.</remarks>
    public async Task<BrokerResponse> SendToAnyAsync(
        IApiMessage request, VersionRange versions, TimeSpan timeout, BrokerAddress? preferred = null)
    {
        List<BrokerResponse> failures = [];

        // The servers of a command can belong to several clusters, and their order then decides which one it uses.
        bool isAnyAsGood = (preferred ?? Favourite) is null && (_options.Observer is null || Bootstrap.IsComplete);
        using BrokerRace race = new(
            Candidates(preferred), address => ChannelTo(address).SendAsync(request, versions, timeout),
            isAnyAsGood && BrokerRace.IsSafeToRepeat(request) ? _runtime.Time : null);
        while (await race.NextAsync().NoContext() is var (address, response))
        {
            if (response.Status == ResponseStatus.Ok)
            {
                Bootstrap.Complete();
                response.From = address;
                _describedBrokers = BrokersIn(response.Message) ?? _describedBrokers;
            }

            if (response.Status is ResponseStatus.Ok or ResponseStatus.UnsupportedVersion)
            {
                return response;
            }

            response.Dispose();
            failures.Add(response);
        }

        if (!Volatile.Read(ref _closed))
        {
            _options.Observer?.OnNoBrokerResponds();
        }

        return Bootstrap.IsComplete ? BootstrapState.Combine(failures) : Bootstrap.Fail(failures, _runtime.NowMs);
    }

    /// <summary>Waits for the retry backoff after the given attempt.</summary>
    /// <exception cref="KafkaException">The backoff would pass the deadline, or bootstrapping failed.</exception>
    public async ValueTask BackOffAsync(int attempt, long deadlineMs, string what, CancellationToken cancellation)
    {
        ThrowIfUnreachable(deadlineMs);
        TimeSpan pause = Rng.Backoff(_options.RetryBackoff, _options.RetryBackoffMax, attempt);
        if (_runtime.NowMs + pause.TotalMilliseconds > deadlineMs)
        {
            throw new KafkaException(ErrorCode.RequestTimedOut, what);
        }

        await Task.Delay(pause, _runtime.Time, cancellation).NoContext();
    }

    public async ValueTask DisposeAsync()
    {
        _stalls.Dispose();
        List<IBrokerChannel> channels;
        Task? running;
        lock (_gate)
        {
            _closed = true;
            channels = [.. _channels.Values];
            running = _queued ?? _running;
        }

        foreach (IBrokerChannel channel in channels)
        {
            await channel.DisposeAsync().NoContext();
        }

        if (running is not null)
        {
            await running.Settled();
        }
    }

    private void ThrowIfUnreachable(long deadlineMs)
    {
        if (Bootstrap.ErrorSince(deadlineMs - (long)_options.CallTimeout.TotalMilliseconds) is { } error)
        {
            throw error;
        }
    }

    /// <summary>Refreshes the metadata. Returns null, or a failure that may be retried.</summary>
    public async ValueTask<KafkaException?> TryRefreshAsync(long deadlineMs, CancellationToken cancellation)
    {
        if (!Bootstrap.IsComplete)
        {
            // Extend the deadline until the cluster has responded once. A timeout that suits a running client can be
            // too short for its first connection and login.
            deadlineMs = Math.Max(deadlineMs, _runtime.NowMs + (long)RefreshTimeout.TotalMilliseconds);
        }

        try
        {
            await this.WithinAsync(RefreshAsync(), deadlineMs, address: null, cancellation).NoContext();
            return null;
        }
        catch (KafkaException error) when (error.IsRetriable)
        {
            return error;
        }
    }

    /// <summary>Refreshes the metadata for a caller that does not wait for it.</summary>
    public async Task RefreshQuietlyAsync()
    {
        try
        {
            await RefreshAsync().NoContext();
        }
        catch (Exception error) when (error is KafkaException or ObjectDisposedException)
        {
            // While the metadata is stale, the caller meets the same error and asks again.
        }
    }

    private async Task RefreshAfterAsync(Task earlier)
    {
        await earlier.Settled();
        Task next;
        lock (_gate)
        {
            _queued = null;
            next = _running = RefreshOnceAsync();
        }

        await next.NoContext();
    }

    /// <summary>Refreshes the metadata through one channel or any, regardless of a refresh in progress.</summary>
    public async Task RefreshOnceAsync(IBrokerChannel? channel = null)
    {
        List<MetadataRequest.MetadataRequestTopic>? topics;
        bool creates;
        lock (_gate)
        {
            topics = _wantsAll
                ? null
                : [.. _topics.Select(topic => new MetadataRequest.MetadataRequestTopic { Name = topic })];

            // Allow automatic creation only while the client waits for an unknown topic. Otherwise a routine refresh
            // could only recreate a topic that was deleted.
            creates = AllowAutoTopicCreation && !_topics.All(IsKnown);
        }

        MetadataRequest request = new() { Topics = topics, AllowAutoTopicCreation = creates };
        // Version 4 is the first that can forbid topic creation. Version 7 adds epochs, and 10 topic ids.
        VersionRange versions = new(4, short.MaxValue);
        TimeSpan timeout = Shorter(_options.RequestTimeout, RefreshTimeout);
        using BrokerResponse response =
            await (channel?.SendAsync(request, versions, timeout) ?? SendToAnyAsync(request, versions, timeout))
                .NoContext();
        if (response.Message is not MetadataResponse result)
        {
            ClientLogMessages.RefreshFailed(_logger, response.Reason ?? "no broker responded");
            throw new KafkaException(response.TransportError, response.Reason ?? "no broker responded");
        }

        if (result.ErrorCode != ErrorCode.None)
        {
            throw new KafkaException(result.ErrorCode);
        }

        string? knownId;
        lock (_gate)
        {
            knownId = _view.ClusterId;
            if (AllowAutoTopicCreation)
            {
                // Stop tracking topics that were deleted, so that the next refresh does not create them again. The next
                // record for such a topic tracks it again.
                _topics.ExceptWith(result.Topics.Where(topic => topic.ErrorCode == ErrorCode.UnknownTopicOrPartition)
                    .Select(topic => topic.Name ?? "").Where(IsKnown));
            }

            Volatile.Write(ref _view, ClusterViewBuilder.Merge(_view, result, isFull: topics is null));
            RefreshedAtMs = _runtime.NowMs;
        }

        _stalls.OnBrokers(View.Brokers.Values);
        if (knownId is null)
        {
            ClientLogMessages.ClusterFound(_logger, result.ClusterId, result.Brokers.Count);
        }
        else if (View.ClusterId is { } id && id != knownId)
        {
            // No error, because a failover by DNS changes the cluster on purpose.
            ClientLogMessages.ClusterChanged(_logger, knownId, id);
            Waits.TellWithoutLogger($"the client has moved from cluster {knownId} to cluster {id}");
        }
    }

    private bool IsKnown(string topic) => View.Topics.GetValueOrDefault(topic) is { Partitions.Count: > 0 };

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static BrokerAddress[]? BrokersIn(IApiMessage? response) => response switch
    {
        DescribeClusterResponse { Brokers: [_, ..] brokers } =>
            [.. brokers.Where(broker => !broker.IsFenced).Select(one => new BrokerAddress(one.Host, one.Port))],
        MetadataResponse { Brokers: [_, ..] brokers } =>
            [.. brokers.Select(broker => new BrokerAddress(broker.Host, broker.Port))],
        _ => null,
    };

    private List<BrokerAddress> Candidates(BrokerAddress? preferred)
    {
        ImmutableDictionary<int, BrokerNode> brokers = View.Brokers;
        List<BrokerAddress> known = [.. brokers.Values.OrderBy(node => node.Id).Select(node => node.Address)];
        if (known.Count > 1)
        {
            int start = Rng.Below(known.Count);
            known = [.. known[start..], .. known[..start]];
        }

        List<BrokerAddress> ordered = (preferred ?? Favourite) is { } first ? [first] : [];
        ordered.AddRange(known);
        ordered.AddRange(_bootstrap);

        // Finally try the brokers that earlier responses have listed. An admin client may never refresh its view, but
        // must keep working if its only bootstrap server stops.
        ordered.AddRange(_describedBrokers);

        // A request would wait behind an overdue one, until the request timeout if the broker is silent. A caller that
        // prefers a broker wants to read its own changes there, and so accepts that wait.
        List<BrokerAddress> candidates = [.. ordered.Distinct().OrderBy(RankOf)];
        if (known is [var drawn, ..] && drawn != candidates[0] && (preferred ?? Favourite) is null)
        {
            _ = GreetAsync(drawn);
        }

        return candidates;

        (bool IsStalled, bool IsDegraded, bool IsUntried) RankOf(BrokerAddress address)
        {
            bool isUntried = address != (preferred ?? Favourite) && IsUntried(address);
            return OpenedChannel(address) is BrokerSocketChannel channel
                ? (address != preferred && StallMonitor.IsStalled(channel), channel.IsDegraded, isUntried)
                : (false, false, isUntried);
        }
    }

    private bool IsUntried(BrokerAddress address) =>
        _runtime.Connector is SocketConnector sockets && !sockets.HasResponded(address);

    /// <summary>Lets a broker that has never responded show that it works, while no caller waits for it. The client
    /// would otherwise ask one broker permanently, which may be cut off from the controller and have old metadata.
    /// </summary>
    private async Task GreetAsync(BrokerAddress address)
    {
        if (IsUntried(address) && ChannelTo(address) is { InFlight: 0 } channel)
        {
            using BrokerResponse response = await channel.SendAsync(
                new MetadataRequest { Topics = [] }, new VersionRange(4, short.MaxValue), RefreshTimeout).NoContext();
        }
    }

    private IBrokerChannel? OpenedChannel(BrokerAddress address)
    {
        lock (_gate)
        {
            return _channels.GetValueOrDefault((address, ChannelLane.Shared));
        }
    }
}
