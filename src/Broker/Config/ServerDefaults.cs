using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Config;

/// <summary>The defaults of a node that starts without a file. They adapt to the keys that are given.</summary>
public static class ServerDefaults
{
    private const string Voters = "controller.quorum.voters";

    private static readonly string[] ReplicaCounts =
    [
        "offsets.topic.replication.factor", "transaction.state.log.replication.factor", "transaction.state.log.min.isr",
        "share.coordinator.state.topic.replication.factor", "share.coordinator.state.topic.min.isr",
    ];

    /// <summary>Adds the missing keys.</summary>
    /// <exception cref="NodeConfigException">An address among the given keys is malformed.</exception>
    public static void AddTo(Dictionary<string, string> properties, string dataDirectory)
    {
        properties.TryAdd("process.roles", "broker,controller");
        properties.TryAdd("node.id", properties.GetValueOrDefault("broker.id", "1"));
        properties.TryAdd("controller.listener.names", "CONTROLLER");
        properties.TryAdd(OwnConfigs.AdminListeners, "http://127.0.0.1:8080");
        if (!properties.ContainsKey("log.dir"))
        {
            properties.TryAdd("log.dirs", dataDirectory);
        }

        IReadOnlyList<string> roles = List("process.roles");
        string name = List("controller.listener.names") is [var first, ..] ? first : "CONTROLLER";
        properties.TryAdd("listeners", string.Join(',', roles.Order(StringComparer.Ordinal)
            .Select(role => role == "controller" ? $"{name}://127.0.0.1:9093" : "PLAINTEXT://127.0.0.1:9092")));
        ListenerAddress? own = List("listeners").Select(text => ListenerAddress.Parse("listeners", text))
            .FirstOrDefault(listener => listener.Name == name);

        // The node becomes the only voter, unless it has bootstrap servers other than itself. Those mean that a quorum
        // exists already, and a default voter would start a second one.
        if (List("controller.quorum.bootstrap.servers").Select(AddressText.ParseBootstrapServer).All(server =>
            server.Port == own?.Port && (server.Host == own.Host
                || (ListenerAddress.IsLoopbackHost(server.Host) && (own.IsWildcard || own.IsLoopback)))))
        {
            properties.TryAdd(Voters, own is null
                ? "1@127.0.0.1:9093"
                : $"{properties["node.id"].Trim()}@{(own.IsWildcard ? "127.0.0.1" : own.Host)}:{own.Port}");
        }

        if (roles.Contains("broker") && roles.Contains("controller") && List(Voters).Count == 1)
        {
            Array.ForEach(ReplicaCounts, key => properties.TryAdd(key, "1"));
            if (!properties.ContainsKey(OwnConfigs.RegistryListeners))
            {
                properties.TryAdd(OwnConfigs.RegistryOptionalListeners, "http://127.0.0.1:8081");
            }
        }

        IReadOnlyList<string> List(string key) => ConfigValue.ParseList(properties.GetValueOrDefault(key, ""));
    }
}
