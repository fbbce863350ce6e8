using KRaftSharp.Broker.Config;
using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Server.Configuration;

/// <summary>Adds the defaults for roles, listeners and internal topics that a Compose file for the bitnami/kafka image
/// relies on, so that such a file works with our image too.</summary>
internal static class BitnamiQuorum
{
    private const string OffsetsFactor = "offsets.topic.replication.factor";
    private const int KafkaFactor = 3;

    private static readonly (string Factor, string MinIsr)[] CoordinatorKeys =
    [
        ("transaction.state.log.replication.factor", "transaction.state.log.min.isr"),
        ("share.coordinator.state.topic.replication.factor", "share.coordinator.state.topic.min.isr"),
    ];

    /// <summary>Parses KAFKA_INITIAL_CONTROLLERS. Returns null if it is unset.</summary>
    /// <exception cref="NodeConfigException">It is malformed, or names other nodes than the voters.</exception>
    public static IReadOnlyList<DynamicVoter>? InitialControllers(GivenKeys given, BitnamiVariables variables)
    {
        if (variables[BitnamiVariables.InitialControllers] is not { } text)
        {
            return null;
        }

        IReadOnlyList<DynamicVoter> initial;
        try
        {
            initial = DynamicVoter.ParseList(text);
        }
        catch (NodeConfigException error)
        {
            throw new NodeConfigException(
                $"KAFKA_INITIAL_CONTROLLERS: {error.Message} Write ID@HOST:PORT:DIRECTORY-ID,...", error);
        }

        HashSet<int> voters = [.. given.List(GivenKeys.Voters).Select(voter => AddressText.ParseVoter(voter).NodeId)];
        return voters.Count == 0 || voters.SetEquals(initial.Select(voter => voter.Id))
            ? initial
            : throw new NodeConfigException("KAFKA_INITIAL_CONTROLLERS and KAFKA_CFG_CONTROLLER_QUORUM_VOTERS name "
                + "different nodes. Remove one of them.");
    }

    /// <summary>Completes a node whose quorum is given. Without a quorum, the single-node defaults apply.</summary>
    public static void AddDefaults(GivenKeys given, IReadOnlyList<DynamicVoter>? initial, List<string> warnings)
    {
        Dictionary<string, string> properties = given.Properties;
        if (initial is not null && given[GivenKeys.Voters] is null)
        {
            properties.TryAdd(GivenKeys.BootstrapServers,
                string.Join(',', initial.Select(voter => $"{HostText.Bracket(voter.Host)}:{voter.Port}")));
        }

        int controllers = given[GivenKeys.Voters] is null
            ? initial?.Count ?? given.List(GivenKeys.BootstrapServers).Count
            : given.List(GivenKeys.Voters).Count;
        if (controllers == 0)
        {
            return;
        }

        properties.TryAdd("process.roles", "broker,controller");
        properties.TryAdd("controller.listener.names", "CONTROLLER");
        properties.TryAdd("listeners", string.Join(',', given.List("process.roles").Order(StringComparer.Ordinal)
            .Select(role => role == "controller"
                ? $"{given.ControllerNames.FirstOrDefault()}://:9093"
                : "PLAINTEXT://:9092")));
        if (given.IsBroker)
        {
            AddReplicaCounts(given, controllers, warnings);
        }
    }

    // Bitnami's image gives the internal topics one replica even in a cluster, so the loss of one node loses the
    // offsets of groups. Here they get up to three, as far as the number of brokers is known.
    private static void AddReplicaCounts(GivenKeys given, int controllers, List<string> warnings)
    {
        int brokers = Math.Max(given.IsController ? controllers : 0, given.Number("default.replication.factor") ?? 0);
        if (brokers == 0 && given[OffsetsFactor] is null)
        {
            warnings.Add($"Groups and transactions need {KafkaFactor} brokers. With fewer, set "
                + "KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR to their number.");
        }

        int factor = given.Number(OffsetsFactor) ?? (brokers is > 0 and < KafkaFactor ? brokers : KafkaFactor);
        given.Properties.TryAdd(OffsetsFactor, $"{factor}");
        foreach ((string factorKey, string minIsrKey) in CoordinatorKeys)
        {
            given.Properties.TryAdd(factorKey, $"{factor}");
            if (given.Number(factorKey) < KafkaFactor)
            {
                given.Properties.TryAdd(minIsrKey, "1");
            }
        }
    }
}
