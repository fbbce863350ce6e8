using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Server.Admin.Peers;

/// <summary>Asks other nodes for reports over their Kafka listeners, so that these need no admin endpoints.</summary>
internal sealed class NodeCalls(KafkaNode node, TimeProvider time)
{
    private const sbyte BrokerEndpoint = 1;
    private const sbyte ControllerEndpoint = 2;

    // The wait for a report, which is long enough for the first report of a busy node. Callers do not ask a node that
    // is known to be unreachable, so such a node does not cost this time.
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    // The wait for a broker that is fenced or has no controller, and so may not serve its listener yet.
    public static readonly TimeSpan ShortPatience = TimeSpan.FromMilliseconds(500);

    /// <summary>The brokers and the voters, this node included.</summary>
    public IEnumerable<int> Nodes =>
        node.Image.Cluster.Brokers.Keys.Union(node.Quorum.Voters.All.Select(voter => voter.Id));

    /// <summary>Returns no report for a node that has responded but does not know the message. A malformed one counts
    /// as no response.</summary>
    /// <param name="purpose">The name of the connection to a broker.</param>
    public async Task<(bool HasResponded, T? Report)> AskAsync<T>(
        int id, string purpose, OwnMessage<byte[], byte[]> message, byte[] question, JsonTypeInfo<T> type,
        TimeSpan patience)
        where T : class
    {
        BrokerRegistration? broker = node.Image.Cluster.Broker(id);
        if ((broker is null ? node.Watch.SlowChannelTo(id) : node.Peers.ChannelTo(id, purpose)) is not { } channel)
        {
            return default;
        }

        DescribeClusterRequest request = new()
        {
            EndpointType = broker is null ? ControllerEndpoint : BrokerEndpoint,
            UnknownTags = message.ToFields(question),
        };
        Task<(bool, T?)> asking = SendAsync(channel, request, message, type);
        await ((Task)asking).WaitAsync(patience, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asking.IsCompletedSuccessfully ? asking.Result : default;
    }

    private static async Task<(bool, T?)> SendAsync<T>(
        IRpcChannel channel, DescribeClusterRequest request, OwnMessage<byte[], byte[]> message, JsonTypeInfo<T> type)
        where T : class
    {
        using RpcResult result = await channel.SendAsync(request, short.MaxValue, Patience);
        if (result.Response is not DescribeClusterResponse { ErrorCode: ErrorCode.None } response)
        {
            // Controllers before KIP-919 lack the request.
            return (result.Status == RpcStatus.UnsupportedVersion
                || result.Response is DescribeClusterResponse { ErrorCode: ErrorCode.UnsupportedVersion }, null);
        }

        return (true, message.Response.Read(response.UnknownTags) is { } json
            ? JsonSerializer.Deserialize(json, type)
            : null);
    }
}
