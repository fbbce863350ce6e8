using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Brokers;

/// <summary>The cordon and the throttles that the balancer has set on a broker. They end with its registration, because
/// the next broker with that id is another one. Its other configs stay, as in Kafka.</summary>
internal static class DrainRemains
{
    public static IEnumerable<VersionedRecord> Remove(ConfigsImage configs, int id)
    {
        ConfigResource broker = ConfigResource.Broker(id);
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
