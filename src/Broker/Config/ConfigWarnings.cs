using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Config;

/// <summary>Finds the parts of a valid config that probably do not do what the operator expects.</summary>
internal static class ConfigWarnings
{
    /// <summary>Returns one line for each finding. No line has a text value, because that can be a secret.</summary>
    public static IEnumerable<string> Of(NodeConfig config)
    {
        // If a key or a password continues on the next line without a backslash, that line becomes a name.
        string[] strays = [.. config.UnknownKeys.Where(
            key => !key.Contains('.') || config.UnknownValues.GetValueOrDefault(key) is "")];
        if (strays.Length > 0)
        {
            yield return "the configuration has lines that are not settings: ignored, and not shown because they may "
                + "be secret. If a value has several lines, end each but the last with a backslash";
        }

        foreach (string key in config.UnknownKeys.Except(strays))
        {
            yield return key.StartsWith(BalanceConfigs.Prefix, StringComparison.Ordinal)
                ? $"configuration {key} has no effect in this file: set it with 'configs alter broker default'"
                : $"configuration {key} is not known: ignored";
        }

        foreach ((string key, string value) in config.Properties)
        {
            if ((IgnoredKeys.ReasonFor(config, key) ?? SecurityConfigRules.ReasonFor(config, key)) is { } reason)
            {
                yield return $"configuration {key} has no effect: {reason}";
            }
            else if (ConfigVariables.ContainsVariable(value))
            {
                yield return $"configuration {key} is used literally: {NodeConfigRules.UnresolvedVariable}";
            }
        }

        foreach (string key in IgnoredKeys.ReadByControllers.Where(IsChangedOnBroker))
        {
            yield return $"configuration {key} has no effect on a node that is only a broker: "
                + "it must be in the files of the controllers";
        }

        if (!AuthorizerOptions.From(config).IsEnabled)
        {
            foreach (string key in new[] { OwnConfigs.SuperUsers, OwnConfigs.AllowWithoutAcl }.Where(config.IsSet))
            {
                yield return $"configuration {key} has no effect: without authorizer.class.name everything is allowed";
            }
        }

        if (config.GetLong("broker.heartbeat.interval.ms") * 2 > config.GetLong("broker.session.timeout.ms"))
        {
            yield return "broker.heartbeat.interval.ms is more than half of broker.session.timeout.ms: "
                + "one late heartbeat can fence the broker";
        }

        if (SilenceConfig.Warning(config) is { } silence)
        {
            yield return silence;
        }

        // This is a warning and no error, because the port in controller.quorum.voters may be forwarded to the
        // listener.
        foreach (int port in config.Voters.Where(voter => voter.NodeId == config.NodeId).Select(voter => voter.Port))
        {
            if (!config.Listeners.Any(listener => listener.Port == port && config.IsControllerListener(listener.Name)))
            {
                yield return $"controller.quorum.voters has port {port} for this node, but no controller listener "
                    + "in listeners has that port: the controller is unreachable unless the port is forwarded";
            }
        }

        bool IsChangedOnBroker(string key) => !config.IsController && config.IsSet(key)
            && ConfigValue.Normalize(BrokerConfigs.All[key], config.Properties[key]) != BrokerConfigs.All[key].Default;
    }
}
