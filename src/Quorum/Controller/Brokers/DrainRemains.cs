using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Brokers;

/// <summary>Removes the configs that the balancer has left on a broker, when that broker is unregistered.</summary>
/// <remarks>To empty broker 4, the balancer cordons it, so that it gets no new replicas, and throttles its replication.
/// Both are configs of the id 4. If they stayed, a new machine with that id would never get a replica. The broker's
/// other configs stay, as in Kafka.</remarks>
internal static class DrainRemains
{
    public static IEnumerable<VersionedRecord> Remove(ConfigsImage configs, int id)
    {
        ConfigResource broker = ConfigResource.Broker(id);

        // The balancer notes its work in the configs of all brokers. Only a throttle that has such a note is its own.
        var run = configs.Written(ConfigResource.DefaultBroker);
        foreach ((string key, string value) in configs.Written(broker))
        {
            if ((key, value) is (BalanceConfigs.Cordon, BalanceConfigs.AllDirs)
                || run.ContainsKey(BalanceConfigs.Override((int)broker.Type, broker.Name, key, value)))
            {
                yield return Removal(broker, key);
            }
        }

        if (run.ContainsKey(BalanceConfigs.PendingCordon(id)))
        {
            yield return Removal(ConfigResource.DefaultBroker, BalanceConfigs.PendingCordon(id));
        }
    }

    private static VersionedRecord Removal(ConfigResource resource, string key) => new(
        new ConfigRecord
        {
            ResourceType = (sbyte)resource.Type,
            ResourceName = resource.Name,
            Name = key,
            Value = null,
        },
        0);
}
