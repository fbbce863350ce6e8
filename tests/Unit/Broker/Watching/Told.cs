using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Broker.Watching;

/// <summary>Reads the events of a <see cref="ManualCluster"/>.</summary>
internal static class Told
{
    public static List<NodeEvent> Events(this ManualCluster cluster, params string[] kinds) =>
        [.. cluster.Nodes.SelectMany(node => node.Watching.Events.Read(kinds).Events).OrderBy(one => one.TimeMs)];

    public static List<string> LinesOf(this ManualCluster cluster, string client) =>
        [.. cluster.Events().Where(one => one.Client == client).Select(one => $"{one.Subject}: {one.Story()}")];

    public static ManualConnection As(
        this ManualCluster cluster, string client, int node = 1, string user = "User:ANONYMOUS")
    {
        ManualConnection connection = cluster.Connect(node, user);
        connection.ClientId = client;
        return connection;
    }

    public static IApiMessage Call(this ManualConnection connection, IApiMessage request) =>
        connection.Send<IApiMessage>(request).Await();
}
