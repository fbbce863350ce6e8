using KRaftSharp.Broker.Config;

namespace KRaftSharp.Server.Configuration;

/// <summary>Refuses to start a node with the single-node defaults if its other keys show that more was meant.</summary>
/// <remarks>A node without a config is open to everyone, and is its own quorum. That suits a laptop. But if a user sets
/// a SASL mechanism and forgets the listeners, the node would silently be open. And if the key for the voters is
/// misspelt, three nodes would silently form three clusters.</remarks>
internal static class SingleNodeRules
{
    /// <summary>Checks a node whose listeners are a default.</summary>
    /// <param name="variable">A variable that is not a key and asks for a login, or null.</param>
    /// <exception cref="NodeConfigException">The node would be open by mistake.</exception>
    public static void CheckDefaultListeners(GivenKeys given, string? variable)
    {
        if (given.HasSecuredListener)
        {
            return;
        }

        string? sign = variable
            ?? given.Properties.Keys.FirstOrDefault(key => given[key] is not null && MeansLogin(given, key));
        if (sign is not null)
        {
            throw new NodeConfigException($"{sign} is meant for a node with TLS or authentication, but the default "
                + "listener is open. Remove it, or name a SASL or SSL listener in KAFKA_LISTENERS or "
                + "KAFKA_CFG_LISTENERS.");
        }
    }

    /// <summary>Checks a controller that is its own quorum by default.</summary>
    /// <exception cref="NodeConfigException">The node would be alone by mistake.</exception>
    public static void CheckDefaultVoter(GivenKeys given)
    {
        const string Remedy = "Set controller.quorum.voters (KAFKA_CONTROLLER_QUORUM_VOTERS or "
            + "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS) to ID@HOST:PORT of all controllers, or remove it for one node.";
        if (given["zookeeper.connect"] is not null)
        {
            throw new NodeConfigException($"zookeeper.connect is set, but ZooKeeper is not supported. {Remedy}");
        }

        if (given.Properties.Keys.FirstOrDefault(key => MeansCluster(given, key)) is { } sign)
        {
            throw new NodeConfigException(
                $"{sign}={given[sign]} is meant for a cluster, but by default this node would be alone. {Remedy}");
        }
    }

    private static bool MeansLogin(GivenKeys given, string key) => key.Split('.') switch
    {
        [.., "client", "auth"] => given[key] != "none",
        ["ssl", "endpoint", ..] => false,
        ["sasl" or "ssl", ..] or ["client", "user" or "password"] or [.., "jaas", "config"] => true,
        ["listener", "name", .. var rest] => rest.Contains("ssl") || rest.Contains("sasl"),

        // Many files list each protocol under its own name without using it.
        ["listener", "security", "protocol", "map"] =>
            given.ProtocolMap.Any(entry => entry.Value != SecurityProtocolMap.Plaintext && entry.Value != entry.Key),
        _ => false,
    };

    private static bool MeansCluster(GivenKeys given, string key) => key.Split('.') switch
    {
        // Vendors' keys, such as confluent.license.topic.replication.factor, are not read.
        ["default" or "offsets" or "transaction" or "share", .., "replication", "factor"] =>
            given.IsBroker && given.Number(key) > 1,
        ["min", "insync", "replicas"] => given.IsBroker && given.Number(key) > 1,

        // A misspelled key for the quorum
        [.., "voters" or "voter"] or [.., "quorum", "bootstrap", _] =>
            key != GivenKeys.Voters && given[key] is not null,
        _ => false,
    };
}
