using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Peers;

/// <summary>Sends the requests of one purpose to brokers. Thread-safe.</summary>
/// <remarks>Each purpose, such as transactions or share state, has its own connection to a broker (see
/// <see cref="BrokerConnections"/>). Responses arrive in order, so a request that can be slow would otherwise delay one
/// that must be fast.</remarks>
internal sealed class BrokerRequests(BrokerConnections connections, string purpose, TimeSpan timeout)
{
    public TimeSpan Timeout => timeout;

    /// <summary>True if awaited calls continue on the socket thread that has received the response. The client request
    /// that waits for the call then needs no switch to another thread. Set it only for callers that do little with the
    /// response.</summary>
    public bool StaysInline { get; init; }

    /// <summary>Returns a sender that uses one of several connections of this purpose, counted from 0.</summary>
    public BrokerRequests OnConnection(int index) =>
        index == 0 ? this : new(connections, $"{purpose}-{index}", timeout) { StaysInline = StaysInline };

    /// <inheritdoc cref="BrokerConnections.ChannelTo"/>
    public IRpcChannel? ChannelTo(int broker) => connections.ChannelTo(broker, purpose);

    /// <summary>Sends a request. Calls back once, on any thread, with the response or with null on failure. The byte
    /// fields of the response are valid only during the callback.</summary>
    public void Send<TResponse>(int broker, IApiMessage request, short maxVersion, Action<TResponse?> completion)
        where TResponse : class, IApiMessage
    {
        if (ChannelTo(broker) is not { } channel)
        {
            completion(null);
            return;
        }

        channel.Send(request, maxVersion, timeout, result =>
        {
            using (result)
            {
                completion(result.Response as TResponse);
            }
        });
    }

    /// <summary>Awaitable form of <see cref="Send"/>. The caller continues off the socket thread.</summary>
    /// <param name="read">Copies what the caller needs from the byte fields and the tagged fields.</param>
    public async Task<T> SendAsync<TResponse, T>(
        int broker, IApiMessage request, Func<TResponse?, T> read, short maxVersion = short.MaxValue)
        where TResponse : class, IApiMessage
    {
        TaskCompletionSource<T> done = new();
        Send<TResponse>(broker, request, maxVersion, response => done.SetResult(read(response)));
        T result = await done.Task;
        await (StaysInline ? default : connections.OtherThread);
        return result;
    }

    /// <summary>Returns a response that has no byte fields, or null.</summary>
    public Task<TResponse?> SendAsync<TResponse>(int broker, IApiMessage request, short maxVersion = short.MaxValue)
        where TResponse : class, IApiMessage => SendAsync(broker, request, static (TResponse? it) => it, maxVersion);

    /// <summary>Returns a response that has no byte fields, or the reason why there is none.</summary>
    public async Task<(RpcStatus Status, TResponse? Response)> TrySendAsync<TResponse>(
        int broker, IApiMessage request, short maxVersion)
        where TResponse : class, IApiMessage
    {
        if (ChannelTo(broker) is not { } channel)
        {
            return (RpcStatus.Disconnected, null);
        }

        TaskCompletionSource<RpcResult> done = new();
        channel.Send(request, maxVersion, timeout, done.SetResult);
        using RpcResult result = await done.Task;
        await (StaysInline ? default : connections.OtherThread);
        return (result.Status, result.Response as TResponse);
    }

    /// <summary>Returns a response with copies of its records, or null.</summary>
    public Task<FetchResponse?> FetchAsync(int broker, FetchRequest request) =>
        SendAsync(broker, request, static (FetchResponse? response) =>
        {
            response?.Responses.ForEach(one => one.Partitions.ForEach(data => data.Records = data.Records?.ToArray()));
            return response;
        });

    /// <summary>Returns a topic with its current leaders, or null if this node does not know it.</summary>
    public PeerTopic? Topic(string name) =>
        connections.Image.Topics.TryGet(name, out TopicImage? topic) ? new PeerTopic(this, topic) : null;

    /// <summary>Creates a topic through a broker, as this node. An existing topic is no error.</summary>
    public async Task<ErrorCode> CreateTopicAsync(int broker, CreateTopicsRequest.CreatableTopic topic)
    {
        var response = await SendAsync<CreateTopicsResponse>(broker, PeerMessages.CreateTopics([topic], timeout));
        ErrorCode error = response is { Topics: [var result] } ? result.ErrorCode : ErrorCode.NetworkException;
        return error == ErrorCode.TopicAlreadyExists ? ErrorCode.None : error;
    }

    /// <summary>Repeats a call while its leader changes or lacks replicas. An append may be written twice.</summary>
    public async Task<ErrorCode> AtLeaderAsync(string name, Backoff backoff, Func<PeerTopic, Task<ErrorCode>> call)
    {
        ErrorCode error;
        do
        {
            error = Topic(name) is { } topic ? await call(topic) : ErrorCode.UnknownTopicOrPartition;
        }
        while (IsRetriable(error) && await backoff.WaitAsync());
        return error;
    }

    private static bool IsRetriable(ErrorCode error) => error is ErrorCode.NotLeaderOrFollower
        or ErrorCode.NetworkException or ErrorCode.RequestTimedOut or ErrorCode.NotEnoughReplicas
        or ErrorCode.LeaderNotAvailable or ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId;
}
