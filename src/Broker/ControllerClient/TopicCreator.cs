using System.Collections.Concurrent;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Watching.Changes;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.ControllerClient;

/// <summary>Creates the topics that are needed on demand: the cluster's own, those that a client's first use creates,
/// and the internal topics of streams groups. Thread-safe.</summary>
/// <remarks>Many clients ask for the same missing topic at once. So a name that is already being created in the
/// background is not requested again.</remarks>
internal sealed class TopicCreator(
    ControllerChannel controller, Forwarder forwarder, TopicDefaults defaults, TimeProvider time,
    ConditionBoard conditions, ChangeWatch changes) : IDisposable
{
    // A refusal is reported as a health condition only after this time. The brokers of a new cluster start a few
    // seconds apart, so at first there are too few for the replicas.
    private const long RefusedMs = 10_000;
    private const long RetryMs = 2000;
    private const short RequestVersion = 7;
    private const int MaxInFlight = 1000;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, bool> _inFlight = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _retried = new(StringComparer.Ordinal);
    private volatile bool _isDisposed;

    /// <summary>Requests a topic as the broker. Returns the reason why it was not created, or null.</summary>
    public async Task<ConditionCause?> CreateAsync(CreateTopicsRequest.CreatableTopic topic)
    {
        using RpcResult sent = await controller.SendAsync(
            PeerMessages.CreateTopics([await defaults.CompleteAsync(topic)], RequestTimeout), RequestVersion,
            RequestTimeout);
        string statement = $"The creation of {topic.Name} fails";
        return sent.Response switch
        {
            CreateTopicsResponse { Topics: [{ ErrorCode: ErrorCode.None or ErrorCode.TopicAlreadyExists }] } => null,
            CreateTopicsResponse { Topics: [var result] } =>
                RequestFailures.CauseOf(statement, result.ErrorCode, result.ErrorMessage) with
                {
                    PatienceMs = ErrorCodes.IsRetriable(result.ErrorCode) ? null : RefusedMs,
                },
            _ => RequestFailures.CauseOf(statement, sent.Status),
        };
    }

    public void Dispose() => _isDisposed = true;

    /// <summary>Passes a client's request to the controller.</summary>
    public async ValueTask<IApiMessage?> ForwardAsync(RequestContext context, CreateTopicsRequest request)
    {
        // The controller rejects a topic whose name is repeated, so the repetitions need no defaults.
        foreach (CreateTopicsRequest.CreatableTopic topic in request.Topics.DistinctBy(topic => topic.Name))
        {
            await defaults.CompleteAsync(topic);
        }

        return await forwarder.ForwardAsync(context, request);
    }

    /// <summary>Starts creating an internal topic as the broker, so that a client needs no CREATE permission. After a
    /// refusal the attempts go on without the client, so that the health condition ends when its cause does.</summary>
    public void Start(string name)
    {
        if (_inFlight.TryAdd(name, true))
        {
            var topic = PeerMessages.NewTopic(name, TopicDefaults.Unset, TopicDefaults.Unset);
            ReleaseAfter(CreateOwnAsync(topic), [topic]);
        }
    }

    /// <summary>Starts creating topics with the permissions and the quota of a client.</summary>
    public void Start(
        IEnumerable<CreateTopicsRequest.CreatableTopic> topics, RequestContext client,
        Action<CreateTopicsResponse>? onResponse = null)
    {
        List<CreateTopicsRequest.CreatableTopic> added =
            [.. topics.Where(topic => _inFlight.Count < MaxInFlight && _inFlight.TryAdd(topic.Name, true))];
        if (added.Count > 0)
        {
            ReleaseAfter(SendForAsync(PeerMessages.CreateTopics(added, RequestTimeout), client, onResponse), added);
        }
    }

    private async Task CreateOwnAsync(CreateTopicsRequest.CreatableTopic topic)
    {
        string name = topic.Name;
        ConditionCause? refusal = await CreateAsync(topic);
        string? shortage = refusal is null ? null : defaults.FindShortage(name);
        Report(HealthCodes.TooFewBrokers, shortage is null ? null : new(shortage));
        Report(FailureCodes.InternalTopicRefused, shortage is null ? refusal : null);
        if (refusal is not null && _retried.TryAdd(name, true))
        {
            RetryAsync(name).OwnedBy(conditions.OwnerOf(FailureCodes.InternalTopicRefused, name));
        }

        void Report(ConditionKind kind, ConditionCause? cause) =>
            conditions.Report(kind, name, cause is null ? null : cause with { IsGone = () => IsSettled(name) });
    }

    private bool IsSettled(string name) => _isDisposed || defaults.Exists(name);

    private async Task RetryAsync(string name)
    {
        await time.DelayAsync(RetryMs);
        while (!IsSettled(name))
        {
            Start(name);
            await time.DelayAsync(RetryMs);
        }

        _retried.TryRemove(name, out _);
        conditions.Clear(HealthCodes.TooFewBrokers, name);
        conditions.Clear(FailureCodes.InternalTopicRefused, name);
    }

    private async Task SendForAsync(
        CreateTopicsRequest request, RequestContext client, Action<CreateTopicsResponse>? onResponse)
    {
        RequestHeader header = new()
        {
            RequestApiKey = (short)ApiKey.CreateTopics,
            RequestApiVersion = RequestVersion,
            ClientId = client.Header.ClientId,
        };
        RequestContext own = new(client.Connection, header, RequestVersion, client.ReceivedAtMs, client.Batch);
        PendingChanges? pending = changes.Begin(request, client.ClientId);
        pending?.Why = client.Header.RequestApiKey == (short)ApiKey.Metadata
            ? "a client has used the name, and auto.create.topics.enable is true"
            : "a streams group needs it";
        if (await ForwardAsync(own, request) is CreateTopicsResponse response)
        {
            pending?.End(response, client.Actor);
            onResponse?.Invoke(response);
        }
    }

    private void ReleaseAfter(Task sending, List<CreateTopicsRequest.CreatableTopic> topics) =>
        sending.GetAwaiter().UnsafeOnCompleted(() =>
        {
            _ = sending.Exception; // The next demand for the topic tries again.
            topics.ForEach(topic => _inFlight.TryRemove(topic.Name, out _));
        });
}
