using KRaftSharp.Broker.Config;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Hosting;

/// <summary>Logs the dynamic broker configs (KIP-226) that have no effect, at the start and when one is set. It
/// also logs a min.insync.replicas in the file that the stored value overrides.</summary>
internal sealed class DynamicConfigWarnings(NodeConfig config, ILogger logger) : IMetadataSubscriber
{
    private readonly ConfigResource[] _resources = [ConfigResource.DefaultBroker, ConfigResource.Broker(config.NodeId)];

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        WarnOfStoredMinimum(delta.Before, image);
        if (delta.ChangedConfigs.Count == 0)
        {
            return;
        }

        foreach (ConfigResource resource in _resources)
        {
            foreach ((string key, string value) in image.Configs.Written(resource))
            {
                if (delta.Before.Configs.Written(resource).GetValueOrDefault(key) == value
                    || BalanceConfigs.IsRunKey(key) || ConfigVariables.IsProviderKey(key) || key == LossMark.Key)
                {
                    continue;
                }

                string? reason = IgnoredKeys.ReasonForDynamic(config, key)
                    ?? ((BrokerConfigs.FindDynamic(key) ?? BrokerConfigs.Find(key)) is null ? "it is not known" : null);
                if (reason is not null)
                {
                    HostingLogMessages.DynamicKeyIgnored(logger, key, reason);
                }
            }
        }
    }

    // The controller stores an edit of the file before it unfences the broker. Until then, the two values may differ.
    private void WarnOfStoredMinimum(MetadataImage before, MetadataImage image)
    {
        const string Key = FileSettings.MinInSync;
        if (before.Cluster.Broker(config.NodeId) is not { IsFenced: true } || !image.Cluster.IsActive(config.NodeId)
            || !config.IsSet(Key))
        {
            return;
        }

        int stored = new EffectiveConfigs(config.Properties, config.NodeId).BrokerInt(image.Configs, Key);
        if (stored != config.GetInt(Key))
        {
            HostingLogMessages.MinimumOverridden(logger, config.GetInt(Key), stored);
        }
    }
}
