using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Configs;

/// <summary>The changes to one resource in AlterConfigs or IncrementalAlterConfigs.</summary>
/// <param name="IsLegacy">True for AlterConfigs, which resets every omitted key to its default.</param>
internal sealed record ConfigAlteration(
    ConfigResource Resource, IReadOnlyList<ConfigKeyChange> Changes, bool IsLegacy)
{
    public static ConfigAlteration Of(IncrementalAlterConfigsRequest.AlterConfigsResource wanted) => new(
        new ConfigResource((ConfigResourceType)wanted.ResourceType, wanted.ResourceName),
        [
            .. wanted.Configs.Select(config =>
                new ConfigKeyChange(config.Name, (ConfigOperation)config.ConfigOperation, config.Value)),
        ],
        IsLegacy: false);

    public static ConfigAlteration Of(AlterConfigsRequest.AlterConfigsResource wanted) => new(
        new ConfigResource((ConfigResourceType)wanted.ResourceType, wanted.ResourceName),
        [.. wanted.Configs.Select(config => new ConfigKeyChange(config.Name, ConfigOperation.Set, config.Value))],
        IsLegacy: true);
}
