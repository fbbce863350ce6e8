using KRaftSharp.Broker.Node;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Registry;
using KRaftSharp.Registry.Rules;
using KRaftSharp.Registry.State;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.SchemaRegistry;

/// <summary>The schema registry of this node. Nothing is loaded before its first use.</summary>
internal sealed class LocalRegistry(KafkaNode node, TimeProvider time, RegistryLimits limits, ILogger logger)
{
    private readonly Lock _lock = new();
    private bool _hasWarned;
    private volatile bool _hasJoined;

    public RegistryNode Api
    {
        get
        {
            lock (_lock)
            {
                return field ??= Create();
            }
        }
    }

    public void OnJoined() => _hasJoined = true;

    private RegistryNode Create()
    {
        SchemaTopicLog log = new(node, () => _hasJoined);
        RegistryOptions options = new(node.ClusterId)
        {
            DefaultLevel = Enum.Parse<CompatibilityLevel>(
                node.Config.GetString(OwnConfigs.RegistryLevel)!.Replace("_", ""), ignoreCase: true),
            KeepsRuleSets = node.Config.GetBool(OwnConfigs.RegistryRuleSets),
            Limits = limits,
            OnRuleSetDropped = () =>
            {
                if (!Interlocked.Exchange(ref _hasWarned, true))
                {
                    RegistryLogMessages.RuleSetDropped(logger);
                }
            },
        };
        return new RegistryNode(
            log, options, time, (offset, reason) => RegistryLogMessages.Skipped(logger, offset, reason));
    }
}
