using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin.Calls;

/// <summary>Routes the calls of a client with <c>bootstrap.controllers</c> (KIP-919).</summary>
internal static class ControllerLookup
{
    public const sbyte BrokerEndpoints = 1;
    public const sbyte ControllerEndpoints = 2;

    /// <summary>Routes each item to the node that it names, or else to the active controller.</summary>
    public static async Task<RouteMap<TKey>> FindAsync<TKey>(
        ClusterClient cluster, IRoute<TKey> route, IReadOnlyList<TKey> keys)
    {
        using BrokerResponse response = await cluster.SendToAnyAsync(
            new DescribeClusterRequest { EndpointType = ControllerEndpoints }, new VersionRange(1, short.MaxValue),
            cluster.Options.RequestTimeout).NoContext();
        DescribeClusterResponse found = response.Message as DescribeClusterResponse
            ?? throw new KafkaException(response.TransportError, response.Reason);
        if (!found.Brokers.Exists(node => node.BrokerId == found.ControllerId) && response.From is { } server)
        {
            cluster.PassOver(server);
        }

        new Outcome(found.ErrorCode, found.ErrorMessage).ThrowIfFailed();
        RouteMap<TKey> map = new();
        foreach (TKey key in keys)
        {
            int id = route is BrokerRoute<TKey> named ? named.NodeOf(key) : found.ControllerId;
            if (found.Brokers.Find(node => node.BrokerId == id) is { } controller)
            {
                map.Add(new BrokerAddress(controller.Host, controller.Port), key);
            }
            else
            {
                map.Unroutable.Add(route is BrokerRoute<TKey>
                    ? (key, ErrorCode.BrokerNotAvailable, $"there is no controller {id}")
                    : (key, ErrorCode.NotController, "there is no active controller"));
            }
        }

        return map;
    }
}
