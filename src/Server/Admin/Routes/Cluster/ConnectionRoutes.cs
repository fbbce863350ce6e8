using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Cluster;

/// <summary>Routes that list the connections of this node or all brokers.</summary>
internal sealed class ConnectionRoutes(AdminServices services)
{
    private const string Own = "/v1/node/connections";

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/connections", Right.DescribeCluster, "The connections of clients and nodes to every broker.",
            async _ => AdminResponse.Ok<IReadOnlyList<NodeConnections>>(
                await services.Peers.CollectAsync(
                    Own, Local, AdminJson.Default.NodeConnections, (node, error) => new(node, [], error)),
                AdminJson.Default.IReadOnlyListNodeConnections))
        { Response = AdminJson.Default.IReadOnlyListNodeConnections },
        new("GET", Own, Right.DescribeCluster, "The connections to this node's listeners.",
            _ => new(AdminResponse.Ok(Local(), AdminJson.Default.NodeConnections)))
        { Response = AdminJson.Default.NodeConnections },
    ];

    private NodeConnections Local() => new(
        services.Node.Config.NodeId,
        [.. services.Listeners.SelectMany(listener => listener.Connections).OrderBy(connection => connection.Id)]);
}
