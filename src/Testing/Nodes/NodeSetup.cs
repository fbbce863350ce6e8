using System.Globalization;
using KRaftSharp.Broker.Config;

namespace KRaftSharp.Testing.Nodes;

/// <summary>Builds the node configs of a test cluster, with free ports and short timeouts.</summary>
internal static class NodeSetup
{
    /// <param name="directoryOf">Returns the log directory for a node id.</param>
    public static IReadOnlyList<NodeConfig> Configs(
        TestClusterOptions options, Func<int, string> directoryOf, ClusterSecrets? secrets = null)
    {
        options = options with
        {
            Properties = options.Properties.UnionBy(secrets?.Properties ?? options.Properties, one => one.Key)
                .ToDictionary(),
        };
        (int Client, int Controller)[] ports =
            [.. Enumerable.Range(0, options.Nodes).Select(_ => (FreePorts.Next(), FreePorts.Next()))];
        string voters = string.Join(',', ports.Select((port, i) => $"{i + 1}@127.0.0.1:{port.Controller}"));
        return
        [
            .. ports.Select((port, i) => NodeConfig.Parse(
                Properties(options, i + 1, port.Client, port.Controller, voters, directoryOf(i + 1)))),
        ];
    }

    private static Dictionary<string, string> Properties(
        TestClusterOptions options, int id, int client, int controller, string voters, string directory)
    {
        string replicas = options.Nodes >= 3 ? "3" : "1";
        string listener = options.Secure ? "SASL_SSL" : "PLAINTEXT";
        string inSync = options.Nodes >= 3 ? "2" : "1";
        Dictionary<string, string> properties = new(StringComparer.Ordinal)
        {
            ["process.roles"] = "broker,controller",
            ["node.id"] = id.ToString(CultureInfo.InvariantCulture),
            ["controller.quorum.voters"] = voters,
            ["listeners"] = $"{listener}://127.0.0.1:{client},CONTROLLER://127.0.0.1:{controller}",
            ["controller.listener.names"] = "CONTROLLER",
            ["log.dirs"] = directory,
            ["default.replication.factor"] = replicas,
            ["min.insync.replicas"] = inSync,
            ["offsets.topic.replication.factor"] = replicas,
            ["offsets.topic.num.partitions"] = "1",
            ["transaction.state.log.replication.factor"] = replicas,
            ["transaction.state.log.min.isr"] = inSync,
            ["transaction.state.log.num.partitions"] = "1",
            ["share.coordinator.state.topic.replication.factor"] = replicas,
            ["share.coordinator.state.topic.min.isr"] = inSync,
            ["share.coordinator.state.topic.num.partitions"] = "1",
            // The data is thrown away after the test, so no write waits for the disk.
            ["log.flush.interval.messages"] = long.MaxValue.ToString(CultureInfo.InvariantCulture),
            // Groups start without waiting for more members.
            ["group.initial.rebalance.delay.ms"] = "0",
            ["group.min.session.timeout.ms"] = "100",
            ["group.streams.initial.rebalance.delay.ms"] = "0",
            // Members receive their assignment in a heartbeat response.
            ["group.consumer.heartbeat.interval.ms"] = "200",
            ["group.consumer.min.heartbeat.interval.ms"] = "200",
            ["group.share.heartbeat.interval.ms"] = "200",
            ["group.share.min.heartbeat.interval.ms"] = "200",
            ["group.streams.heartbeat.interval.ms"] = "200",
            ["group.streams.min.heartbeat.interval.ms"] = "200",
            // Limits the memory per partition.
            ["log.index.size.max.bytes"] = "65536",
            ["log.retention.check.interval.ms"] = "1000",
            ["controller.quorum.election.timeout.ms"] = "200",
            ["controller.quorum.election.backoff.max.ms"] = "100",

            // A test may advance the clock while a node waits for its quorum.
            ["initial.broker.registration.timeout.ms"] = "2147483647",

            // Turn off the quick detection of unresponsive nodes. A test can advance the clock faster than their
            // heartbeats cross the sockets, so live nodes would look unresponsive.
            ["kraftsharp.silence.timeout.ms"] = "0",

            // The application usually has the system's clock, and the cluster's can be far behind it.
            ["log.message.timestamp.after.max.ms"] = $"{long.MaxValue}",

            // Turn off the check for clock skew. All nodes share one clock, and a test's shift of it must take effect
            // at once.
            ["kraftsharp.clock.max.skew.ms"] = "0",
        };
        if (options.SchemaRegistry)
        {
            properties["schema.registry.listeners"] =
                $"{(options.Secure ? "https" : "http")}://127.0.0.1:{FreePorts.Next()}";
        }

        foreach ((string key, string value) in TieringOf(options, replicas, inSync).Concat(options.Properties))
        {
            properties[key] = value;
        }

        return properties;
    }

    private static KeyValuePair<string, string>[] TieringOf(TestClusterOptions options, string replicas, string inSync)
    {
        const string Topic = "rlmm.config.remote.log.metadata.topic.";
        return options.TieredStorage
            ?
            [
                new("remote.log.storage.system.enable", "true"), new("remote.log.manager.task.interval.ms", "200"),
                new(Topic + "num.partitions", "1"), new(Topic + "replication.factor", replicas),
                new(Topic + "min.isr", inSync),
            ]
            : [];
    }
}
