using System.Collections.Concurrent;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.ControllerClient;

/// <summary>Creates topics on demand. In the background, a name is in one request at a time. Thread-safe.</summary>
internal sealed class TopicCreator(ControllerChannel controller, Forwarder forwarder, TopicDefaults defaults)
{
    private const short RequestVersion = 7;
    private const int MaxInFlight = 1000;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, bool> _inFlight = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _demanded = new(StringComparer.Ordinal);

    /// <summary>True if a client of this broker has needed that internal topic while it was missing.</summary>
    public bool WasDemanded(string name) => _demanded.ContainsKey(name);

    /// <summary>Requests a topic as the broker. The metadata shows the result.</summary>
    public async Task CreateAsync(CreateTopicsRequest.CreatableTopic topic) => (await controller.SendAsync(
        PeerMessages.CreateTopics([await defaults.CompleteAsync(topic)], RequestTimeout), RequestVersion,
        RequestTimeout)).Dispose();

    /// <summary>Passes a client's request to the controller.</summary>
    public async ValueTask<IApiMessage?> ForwardAsync(RequestContext context, CreateTopicsRequest request)
    {
        // The controller rejects a name that is repeated.
        foreach (CreateTopicsRequest.CreatableTopic topic in request.Topics.DistinctBy(topic => topic.Name))
        {
            await defaults.CompleteAsync(topic);
        }

        return await forwarder.ForwardAsync(context, request);
    }

    /// <summary>Starts creating a topic as the broker, so that a client needs no CREATE permission.</summary>
    public void Start(string name)
    {
        _demanded[name] = true;
        if (_inFlight.TryAdd(name, true))
        {
            var topic = PeerMessages.NewTopic(name, TopicDefaults.Unset, TopicDefaults.Unset);
            ReleaseAfter(CreateAsync(topic), [topic]);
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
        if (await ForwardAsync(own, request) is CreateTopicsResponse response)
        {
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
