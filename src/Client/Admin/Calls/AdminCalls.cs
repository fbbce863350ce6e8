using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin.Calls;

/// <summary>Routes and sends admin requests, and retries retriable errors until the deadline.</summary>
/// <param name="outages">Null unless calls are to fail at once when the quorum has lost its majority.</param>
internal sealed class AdminCalls(ClusterClient cluster, bool usesControllers, OutageCheck? outages = null)
{
    private const int MaxServerTimeoutMs = 30_000;

    /// <summary>The time after a change for which calls stay with the broker that made it. The other brokers may not
    /// have the change yet.</summary>
    private const int StayMs = 2000;

    private const int LongCallMs = 5000;

    /// <summary>The most consecutive waits for the mutation quota that extend the deadline without any item succeeding.
    /// A limit is needed because other clients can share the quota, and use it up before each retry.</summary>
    private const int MaxQuotaWaitsInVain = 10;

    private volatile LastChange? _lastChange;
    private long _throttledUntilMs;
    private volatile bool _hasTimedOut;

    public ClusterClient Cluster => cluster;

    public bool UsesControllers => usesControllers;

    /// <summary>The server-side timeout of a request.</summary>
    public int TimeoutMs => (int)Math.Min(cluster.Options.ApiTimeout.TotalMilliseconds, MaxServerTimeoutMs);

    /// <summary>True for transient errors. An unknown topic and a needless or impossible election are final.</summary>
    public static bool CanRetry(ErrorCode error) => ErrorCodes.IsRetriable(error) && error is not (
        ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId or ErrorCode.ElectionNotNeeded
        or ErrorCode.PreferredLeaderNotAvailable or ErrorCode.EligibleLeadersNotAvailable);

    /// <summary>Sends a request to any broker, which forwards it to the controller if necessary.</summary>
    /// <exception cref="KafkaException">A final error, or the last error before the deadline.</exception>
    public Task<TValue> AnyAsync<TResponse, TValue>(
        IApiMessage request, Func<TResponse, Outcome<TValue>> read, CancellationToken cancellation)
        where TResponse : class, IApiMessage =>
        OneAsync(new AnyRoute<int>(), 0, request, read, cancellation);

    /// <summary>Sends a request to one broker.</summary>
    /// <exception cref="KafkaException">A final error, or the last error before the deadline.</exception>
    public Task<TValue> BrokerAsync<TResponse, TValue>(
        int brokerId, IApiMessage request, Func<TResponse, Outcome<TValue>> read, CancellationToken cancellation)
        where TResponse : class, IApiMessage =>
        OneAsync(new BrokerRoute<int>(cluster, id => id), brokerId, request, read, cancellation);

    /// <summary>Sends a request to the coordinator of a group or transactional id.</summary>
    /// <exception cref="KafkaException">A final error, or the last error before the deadline.</exception>
    public Task<TValue> CoordinatorAsync<TResponse, TValue>(
        CoordinatorKind kind, string key, IApiMessage request, Func<TResponse, Outcome<TValue>> read,
        CancellationToken cancellation)
        where TResponse : class, IApiMessage =>
        OneAsync(new CoordinatorRoute(cluster, kind), key, request, read, cancellation);

    /// <summary>The node ids of the live brokers.</summary>
    public Task<IReadOnlyList<int>> BrokerIdsAsync(CancellationToken cancellation) =>
        AnyAsync<MetadataResponse, IReadOnlyList<int>>(
            new MetadataRequest { Topics = [], AllowAutoTopicCreation = false },
            response => Outcome.Of<IReadOnlyList<int>>(
                response.ErrorCode, null, [.. response.Brokers.Select(broker => broker.NodeId)]),
            cancellation);

    /// <summary>Runs a call and returns a result for each item. Items fail independently.</summary>
    public async Task<IReadOnlyDictionary<TKey, Outcome<TValue>>> EachAsync<TKey, TValue, TResponse>(
        IEnumerable<TKey> keys, ItemCall<TKey, TValue, TResponse> call, CancellationToken cancellation)
        where TKey : notnull
        where TResponse : class, IApiMessage
    {
        long startMs = cluster.Runtime.NowMs;

        // A CLI command makes several calls, but should wait for the timeout only once. So after one of its calls has
        // timed out, the later ones get a deadline that has already passed.
        long deadlineMs = startMs
            + (_hasTimedOut && outages is not null ? 0 : (long)cluster.Options.ApiTimeout.TotalMilliseconds);
        Dictionary<TKey, Outcome<TValue>> results = [];
        List<TKey> open = [.. keys.Distinct()];
        for (int attempt = 1, quotaWaits = 0; open.Count > 0; attempt++)
        {
            cancellation.ThrowIfCancellationRequested();
            foreach ((TKey key, Outcome<TValue> result) in
                await RoundAsync(call, open, deadlineMs).WaitAsync(cancellation).NoContext())
            {
                results[key] = result;
            }

            quotaWaits = open.Exists(key => results[key].IsOk) ? 0 : quotaWaits;
            open = [.. open.Where(key => call.CanRetry(results[key].Error, attempt))];
            open.ForEach(call.Route.Invalidate);
            TimeSpan pause = cluster.Rng.Backoff(
                cluster.Options.RetryBackoff, cluster.Options.RetryBackoffMax, attempt);
            if (open.Count == 0 || outages?.Current is { IsMajorityLost: true }
                || cluster.Bootstrap.ErrorSince(startMs) is not null)
            {
                break;
            }

            // The broker reads no request during the throttle time, so an earlier retry could only time out.
            bool isThrottled = open.Exists(key => results[key].Error == ErrorCode.ThrottlingQuotaExceeded);
            if (isThrottled)
            {
                long leftMs = Volatile.Read(ref _throttledUntilMs) - cluster.Runtime.NowMs;
                pause = TimeSpan.FromMilliseconds(Math.Max(leftMs, pause.TotalMilliseconds));
                if (++quotaWaits <= MaxQuotaWaitsInVain && cluster.Options.Observer?.OnMutationQuota(pause) == true)
                {
                    startMs = cluster.Runtime.NowMs + (long)pause.TotalMilliseconds;
                    deadlineMs = startMs + (long)cluster.Options.ApiTimeout.TotalMilliseconds;
                }
            }

            if (cluster.Runtime.NowMs + pause.TotalMilliseconds > deadlineMs)
            {
                _hasTimedOut |= !isThrottled;
                break;
            }

            if (cluster.Runtime.NowMs - startMs >= LongCallMs)
            {
                cluster.Options.Observer?.OnLongCall(results[open[0]].Text);
            }

            await Task.Delay(pause, cluster.Runtime.Time, cancellation).NoContext();
        }

        return results;
    }

    private async Task<TValue> OneAsync<TKey, TResponse, TValue>(
        IRoute<TKey> route, TKey key, IApiMessage request, Func<TResponse, Outcome<TValue>> read,
        CancellationToken cancellation)
        where TKey : notnull
        where TResponse : class, IApiMessage
    {
        ItemCall<TKey, TValue, TResponse> call = new(route, _ => request, (response, _) => [(key, read(response))]);
        return (await EachAsync([key], call, cancellation).NoContext())[key].Value;
    }

    /// <summary>Makes one attempt and returns a result for each item.</summary>
    private async Task<List<(TKey Key, Outcome<TValue> Outcome)>> RoundAsync<TKey, TValue, TResponse>(
        ItemCall<TKey, TValue, TResponse> call, List<TKey> keys, long deadlineMs)
        where TKey : notnull
        where TResponse : class, IApiMessage
    {
        RouteMap<TKey> map;
        try
        {
            map = await cluster.WithinAsync(FindAsync(call.Route, keys), deadlineMs, null).NoContext();
        }
        catch (KafkaException error)
        {
            return [.. ItemCall<TKey, TValue, TResponse>.All(keys, error.Code, error.Message)];
        }

        List<(TKey Key, Outcome<TValue> Outcome)> results =
            [.. map.Unroutable.Select(lost => (lost.Key, Outcome.Failed<TValue>(lost.Error, lost.Message)))];
        foreach (List<(TKey, Outcome<TValue>)> responses in await Task.WhenAll(
            map.Destinations.Select(place => TryRequestAsync(call, place.Address, place.Keys, deadlineMs))).NoContext())
        {
            results.AddRange(responses);
        }

        return results;
    }

    private async Task<RouteMap<TKey>> FindAsync<TKey>(IRoute<TKey> route, List<TKey> keys)
    {
        await (outages?.RefreshAsync() ?? Task.CompletedTask).NoContext();
        return await (UsesControllers ? ControllerLookup.FindAsync(cluster, route, keys) : route.FindAsync(keys))
            .NoContext();
    }

    private async Task<List<(TKey Key, Outcome<TValue> Outcome)>> TryRequestAsync<TKey, TValue, TResponse>(
        ItemCall<TKey, TValue, TResponse> call, BrokerAddress? address, List<TKey> keys, long deadlineMs)
        where TKey : notnull
        where TResponse : class, IApiMessage
    {
        // While the quorum has no majority, no controller can fence a dead broker, so it stays in the metadata. If the
        // outage report lists this broker as lost, do not wait for it until the deadline.
        bool isLost = outages?.Current is { IsMajorityLost: true } outage && address is { } known
            && outage.LostBrokers.Contains(known);
        try
        {
            return await cluster.WithinAsync(
                RequestAsync(call, address, keys), isLost ? cluster.Runtime.NowMs : deadlineMs, address).NoContext();
        }
        catch (KafkaException error)
        {
            return [.. ItemCall<TKey, TValue, TResponse>.All(keys, error.Code, error.Message)];
        }
    }

    private async Task<List<(TKey Key, Outcome<TValue> Outcome)>> RequestAsync<TKey, TValue, TResponse>(
        ItemCall<TKey, TValue, TResponse> call, BrokerAddress? address, List<TKey> keys)
        where TKey : notnull
        where TResponse : class, IApiMessage
    {
        IApiMessage request = call.BuildRequest(keys);
        if (address is null && outages?.Current is { IsMajorityLost: true }
            && ApiTable.Get(request.Key)!.IsForwardable)
        {
            // Do not send a request for the controller while the quorum has no majority. The broker would keep the
            // request, and might apply it after its sender has given up.
            return [.. ItemCall<TKey, TValue, TResponse>.All(
                keys, ErrorCode.NotController, "the request needs the active controller and was not sent")];
        }

        // The response is never disposed, so its buffer does not return to the pool. The results can refer to bytes in
        // that buffer, such as tagged fields.
        BrokerResponse response = address is { } known
            ? await cluster.ChannelTo(known).SendAsync(request, call.Versions, cluster.Options.RequestTimeout)
                .NoContext()
            : await cluster.SendToAnyAsync(request, call.Versions, cluster.Options.RequestTimeout, PreferredBroker())
                .NoContext();
        if (response.Status == ResponseStatus.UnsupportedVersion && call.OlderRequest is { } older)
        {
            return await RequestAsync(call with { BuildRequest = older, OlderRequest = null }, address, keys)
                .NoContext();
        }

        if (response.Message is not TResponse result)
        {
            string? reason = response.Status == ResponseStatus.UnsupportedVersion && !usesControllers
                ? KafkaReleases.Explain(request.Key, response.Reason)
                : response.Reason;
            return [.. ItemCall<TKey, TValue, TResponse>.All(keys, response.TransportError, reason)];
        }

        if (result is IThrottledResponse { ThrottleTimeMs: > 0 } throttled)
        {
            Volatile.Write(ref _throttledUntilMs, cluster.Runtime.NowMs + throttled.ThrottleTimeMs);
        }

        HashSet<TKey> missing = [.. keys];
        var items = IsFromOtherThanController(result)
            ? ItemCall<TKey, TValue, TResponse>.All(keys, ErrorCode.NotController)
            : call.Read(result, keys);
        List<(TKey Key, Outcome<TValue> Outcome)> results = [.. items.Where(item => missing.Remove(item.Key))];
        results.AddRange(missing.Select(key => (key, Outcome.Failed<TValue>(
            ErrorCode.UnknownServerError, $"the {request.Key} response omits '{key}'"))));
        if (response.From is { } broker && ApiTable.Get(request.Key)!.IsForwardable)
        {
            bool isDone = results.Exists(item => item.Outcome.IsOk);
            _lastChange = isDone ? new(broker, cluster.Runtime.NowMs) : null;
            if (isDone && address is null)
            {
                outages?.OnControllerResponse();
            }
        }

        if (address is null && results.Exists(item => item.Outcome.Error == ErrorCode.NotController))
        {
            await PreferControllerAsync().NoContext();
        }

        return results;
    }

    /// <summary>Returns true for NOT_CONTROLLER in a response that its caller reads as one result. The retry logic
    /// would not see the error inside such a result.</summary>
    private static bool IsFromOtherThanController(IApiMessage response) => response switch
    {
        AlterPartitionReassignmentsResponse moves => moves.ErrorCode == ErrorCode.NotController,
        ElectLeadersResponse elections => elections.ReplicaElectionResults.Exists(
            topic => topic.PartitionResult.Exists(partition => partition.ErrorCode == ErrorCode.NotController)),
        _ => false,
    };

    /// <summary>Makes the retry go to the broker that the metadata names as the controller. In a cluster with ZooKeeper
    /// the controller is a broker, and the other brokers do not forward requests to it.</summary>
    private async Task PreferControllerAsync()
    {
        using BrokerResponse response = await cluster.SendToAnyAsync(
            new MetadataRequest { Topics = [] }, VersionRange.All, cluster.Options.RequestTimeout).NoContext();
        if (response.Message is MetadataResponse metadata
            && metadata.Brokers.Find(broker => broker.NodeId == metadata.ControllerId) is { } controller)
        {
            long retryMs = cluster.Runtime.NowMs + (long)cluster.Options.RetryBackoffMax.TotalMilliseconds;
            _lastChange = new(new BrokerAddress(controller.Host, controller.Port), retryMs);
        }
    }

    private BrokerAddress? PreferredBroker() =>
        _lastChange is { } last && cluster.Runtime.NowMs - last.AtMs < StayMs ? last.Broker : null;

    private sealed record LastChange(BrokerAddress Broker, long AtMs);
}
