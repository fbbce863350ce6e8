using KRaftSharp.Broker.Apis;
using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Watching.Changes;
using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Sends ordinary Kafka requests on behalf of HTTP callers, so that any node can serve the whole
/// cluster.</summary>
/// <param name="nodeId">This node. It is preferred when any broker can serve a request.</param>
internal sealed class KafkaGateway(
    BrokerConnections peers, TimeProvider time, int nodeId, UserRequests users, ReachabilityCheck watch,
    ControllerDryRun dryRun, ChangeWatch changes, CallerQuotas quotas)
{
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(15);

    private const long BackoffMs = 50;
    private const long MaxBackoffMs = 200;
    private const long RetryTimeoutMs = 5000;
    private static readonly TimeSpan ElectionWait = TimeSpan.FromMilliseconds(700);

    // A call to an unresponsive broker usually ends when that broker is fenced. That cannot happen to one that is
    // fenced already, so calls to it get a shorter timeout.
    private static readonly TimeSpan FencedTimeout = TimeSpan.FromSeconds(3);

    public CallerQuotas Quotas => quotas;

    /// <summary>This node's metadata image.</summary>
    public MetadataImage Image => peers.Image;

    /// <summary>The ids of the unfenced brokers, in ascending order.</summary>
    public IReadOnlyList<int> AliveBrokers =>
        [.. Image.Cluster.Brokers.Values.Where(broker => !broker.IsFenced).Select(broker => broker.Id)];

    /// <summary>This node if it is an unfenced broker, otherwise another unfenced broker.</summary>
    /// <exception cref="AdminHttpException">No broker is alive.</exception>
    public int AnyBroker
    {
        get
        {
            IReadOnlyList<int> alive = AliveBrokers;
            if (alive.Count == 0)
            {
                throw AdminHttpException.Of(ErrorCode.BrokerNotAvailable, "No broker is available");
            }

            return alive.Contains(nodeId) ? nodeId : alive[0];
        }
    }

    /// <summary>Returns true if a topic's older records can be in tiered storage.</summary>
    public bool IsTiered(string topic) =>
        Image.Configs.For(ConfigResource.Topic(topic)).TryGetValue("remote.storage.enable", out string? text)
        && bool.TryParse(text, out bool isEnabled) && isEnabled;

    /// <summary>Sends a request to one broker. The response is valid only during <paramref name="read"/>.</summary>
    /// <exception cref="AdminHttpException">The broker is unknown, does not respond, or does not support the
    /// API.</exception>
    public async Task<TResult> CallAsync<TResponse, TResult>(
        int broker, IApiMessage request, Func<TResponse, TResult> read, short maxVersion = short.MaxValue)
        where TResponse : class, IApiMessage
    {
        await quotas.BeforeAsync(request);
        if (await watch.FindLossOfAsync(broker) is { } outage)
        {
            throw AdminHttpException.Outage($"Broker {broker} is needed for this request. {outage.Message}");
        }

        IRpcChannel channel = peers.ChannelTo(broker, LaneOf(request))
            ?? throw AdminHttpException.Of(ErrorCode.BrokerNotAvailable, $"Broker {broker} is not available");
        TimeSpan timeout = Image.Cluster.Broker(broker) is { IsFenced: false } ? RequestTimeout : FencedTimeout;
        Actor author = HttpChange.Current?.Actor ?? new(null, null, ClientTraffic.IdOf(nodeId));
        PendingChanges? pending = changes.Begin(request, author.Client);
        pending?.HasUnsentNames = true;
        using RpcResult response = await (AdminCaller.CurrentUser is { } user
            ? users.SendAsync(user, channel, request, maxVersion, timeout)
            : channel.SendAsync(request, maxVersion, timeout));
        pending?.End(response.Response, author, HttpChange.Current?.Notes);
        if (pending is { HasTold: true })
        {
            HttpChange.Current?.HasTold = true;
        }

        return response.Status switch
        {
            RpcStatus.Ok => read((TResponse)response.Response!),
            RpcStatus.UnsupportedVersion => throw AdminHttpException.Of(
                ErrorCode.UnsupportedVersion, $"Broker {broker} does not support {request.Key}"),
            RpcStatus.TimedOut when AliveBrokers.Contains(broker) => throw AdminHttpException.Of(
                ErrorCode.RequestTimedOut, $"Broker {broker} did not respond to {request.Key} in time"),
            _ => throw AdminHttpException.Of(
                ErrorCode.NetworkException, $"Broker {broker} cannot be reached ({response.Status})"),
        };
    }

    /// <summary>Calls all unfenced brokers in parallel and returns the results in id order. If one is unreachable, all
    /// are called again, because the others take over its groups and transactions when it is fenced.</summary>
    /// <exception cref="AdminHttpException">A broker rejects the request, or stays unfenced and unavailable for five
    /// seconds.</exception>
    public async Task<IReadOnlyList<T>> CallEachAsync<T>(Func<int, Task<T>> send) =>
        await RetryAsync(() => Task.WhenAll(AliveBrokers.Select(send)));

    /// <summary>Works like <see cref="CallEachAsync"/>, and also fails if a partition of the coordinators' topic stays
    /// without a leader.</summary>
    public async Task<IReadOnlyList<T>> CallCoordinatorsAsync<T>(string topic, Func<int, Task<T>> send) =>
        await RetryAsync(async () =>
        {
            T[] results = await Task.WhenAll(AliveBrokers.Select(send));
            (ErrorCode error, string? message) = Coordinators.Check(topic, Leaderless(topic).Select(one => one.Key));
            AdminHttpException.ThrowIf(error, message);
            return results;
        });

    public IEnumerable<KeyValuePair<int, PartitionRegistration>> Leaderless(string topic) =>
        Image.Topics.TryGet(topic, out TopicImage? found) ? found.Partitions.Where(one => !one.Value.HasLeader) : [];

    /// <summary>Calls the leader of a partition. Retries during a leader change, so <paramref name="send"/> must be
    /// idempotent, or <paramref name="mayRetry"/> must limit the retries.</summary>
    /// <exception cref="AdminHttpException">The partition does not exist or stays without a leader.</exception>
    public Task<T> AtLeaderAsync<T>(
        string topic, int partition, Func<int, Task<T>> send, Func<bool>? mayRetry = null) =>
        RetryAsync(() => send(LeaderOf(topic, partition)), mayRetry);

    /// <summary>Sends a request to any broker, which forwards it to the controller if needed.</summary>
    /// <param name="isDryRun">True to decide a request for the controller on this node, without any effect. The
    /// route must have checked the caller's rights.</param>
    /// <exception cref="AdminHttpException">The request needs a controller, and the majority is lost.</exception>
    public async Task<TResult> CallAnyAsync<TResponse, TResult>(
        IApiMessage request, Func<TResponse, TResult> read, bool isDryRun = false)
        where TResponse : class, IApiMessage
    {
        if (IsForwarded(request) && (await watch.FindOutageAsync())?.Outage is { IsMajorityLost: true } outage)
        {
            throw AdminHttpException.Outage(outage.Message);
        }

        if (isDryRun)
        {
            string principal = AdminCaller.CurrentUser?.Principal ?? AdminCaller.Anonymous;
            return read((TResponse)dryRun.Respond(Image, request, principal));
        }

        return await CallAsync(AnyBroker, request, read);
    }

    /// <summary>Sends a request whose response has only an error to any broker, and throws that error.</summary>
    public async Task ChangeAsync<TResponse>(
        IApiMessage request, Func<TResponse, (ErrorCode, string?)> errorOf, bool isDryRun = false)
        where TResponse : class, IApiMessage
    {
        (ErrorCode error, string? message) = await CallAnyAsync(request, errorOf, isDryRun);
        AdminHttpException.ThrowIf(error, message);
    }

    /// <summary>Waits briefly for the end of an election.</summary>
    /// <exception cref="AdminHttpException">There is no active controller.</exception>
    public async Task RequireControllerAsync()
    {
        long start = time.GetTimestamp();
        while ((await watch.FindOutageAsync())?.Outage is { } outage)
        {
            if (outage.IsMajorityLost || time.GetElapsedTime(start) > ElectionWait)
            {
                throw AdminHttpException.Outage(outage.Message);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(BackoffMs), time);
        }
    }

    /// <exception cref="AdminHttpException">The topic does not exist.</exception>
    public TopicImage Topic(string name) =>
        Image.Topics.TryGet(name, out TopicImage? topic) ? topic : throw AdminHttpException.NoTopic(name);

    /// <exception cref="AdminHttpException">The partition does not exist or has no leader.</exception>
    public int LeaderOf(string topic, int partition)
    {
        TopicImage found = Topic(topic);
        PartitionRegistration registration = found.Partitions.GetValueOrDefault(partition)
            ?? throw AdminHttpException.NoPartition(found, partition);
        return registration.HasLeader
            ? registration.Leader
            : throw AdminHttpException.Of(ErrorCode.LeaderNotAvailable, $"Partition {topic}-{partition} has no leader");
    }

    /// <summary>Calls the coordinator of a group or transactional id. Retries while the coordinator is starting or
    /// moving.</summary>
    /// <param name="keyType">0 for a group, 1 for a transactional id.</param>
    public Task<T> AtCoordinatorAsync<T>(string key, Func<int, Task<T>> send, sbyte keyType = 0)
    {
        FindCoordinatorRequest request = new() { KeyType = keyType, CoordinatorKeys = [key] };
        return RetryAsync(async () => await send(await CallAnyAsync(request, (FindCoordinatorResponse response) =>
        {
            FindCoordinatorResponse.Coordinator found = response.Coordinators[0];
            AdminHttpException.ThrowIf(found.ErrorCode, found.ErrorMessage);
            return found.NodeId;
        })));
    }

    private static bool IsForwarded(IApiMessage request) => ApiTable.Get(request.Key)!.IsForwardable;

    // Chooses the connection for a request. The responses on one connection come in order, so requests that may wait
    // for a controller or for object storage get their own connections, and do not delay the others.
    private string LaneOf(IApiMessage request) => request switch
    {
        FetchRequest fetch when fetch.Topics.Exists(topic => IsTiered(topic.Topic)) => "admin-tiered",
        ListOffsetsRequest list when list.Topics.Exists(
            topic => topic.Partitions is [{ Timestamp: >= 0 }, ..] && IsTiered(topic.Name)) => "admin-tiered",
        _ => IsForwarded(request) ? "admin-forwarded" : "admin-http",
    };

    // Retries while brokers are unavailable. UNKNOWN_TOPIC_ID is retried too: the id comes from this node's metadata,
    // so a broker that does not know it is only behind.
    private async Task<T> RetryAsync<T>(Func<Task<T>> send, Func<bool>? mayRetry = null)
    {
        Backoff? backoff = null;
        while (true)
        {
            try
            {
                return await send();
            }
            catch (AdminHttpException error) when ((error.Status == 503 || error.Error == ErrorCode.UnknownTopicId)
                && !error.IsLasting && mayRetry?.Invoke() != false)
            {
                // The retry timeout counts from the first failure, because the first attempt may have waited long,
                // until an unresponsive broker was fenced.
                backoff ??= new Backoff(time, BackoffMs, MaxBackoffMs) { TimeoutMs = RetryTimeoutMs };
                if (!await backoff.WaitAsync())
                {
                    throw;
                }
            }
        }
    }
}
