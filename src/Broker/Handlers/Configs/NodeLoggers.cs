using System.Globalization;
using KRaftSharp.Broker.Config;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Handlers.Configs;

/// <summary>The BROKER_LOGGER resource: describes and sets this node's log levels (KIP-412).</summary>
internal sealed class NodeLoggers(LogLevels levels, int nodeId, ILogger logger)
{
    /// <summary>Adds the loggers to the result as configs, or returns an error.</summary>
    public ConfigError Describe(
        DescribeConfigsRequest.DescribeConfigsResource requested, DescribeConfigsResponse.DescribeConfigsResult result)
    {
        if (requested.ResourceName.Length == 0)
        {
            return ConfigError.InvalidRequest("Broker id must not be empty");
        }

        if (!TryParseId(requested.ResourceName, out int id))
        {
            return ConfigError.InvalidRequest($"Broker id must be an integer, but it is: {requested.ResourceName}");
        }

        if (id != nodeId)
        {
            return ConfigError.InvalidRequest(
                $"Unexpected broker id, expected {nodeId} but received {requested.ResourceName}");
        }

        foreach ((string name, string level) in levels.All)
        {
            if (requested.ConfigurationKeys is not { Count: > 0 } wanted || wanted.Contains(name))
            {
                result.Configs.Add(new DescribeConfigsResponse.DescribeConfigsResourceResult
                {
                    Name = name,
                    Value = level,
                    ConfigSource = (sbyte)ConfigSource.DynamicBrokerLogger,
                    Documentation = "",
                });
            }
        }

        return ConfigError.None;
    }

    /// <summary>Validates all changes before it applies any.</summary>
    public ConfigError Alter(ConfigAlteration alteration, bool validateOnly)
    {
        string name = alteration.Resource.Name;
        if (!TryParseId(name, out int id))
        {
            return ConfigError.InvalidRequest($"Node id must be an integer, but it is: {name}");
        }

        if (id != nodeId)
        {
            return ConfigError.InvalidRequest($"Unexpected node id. Expected {nodeId}, but received {name}");
        }

        foreach (ConfigKeyChange change in alteration.Changes)
        {
            if (Check(change) is { IsFailure: true } rejected)
            {
                return rejected;
            }
        }

        if (validateOnly)
        {
            return ConfigError.None;
        }

        foreach (ConfigKeyChange change in alteration.Changes)
        {
            if (change.Operation == ConfigOperation.Set)
            {
                levels.Set(change.Name, LogLevels.Parse(change.Value)!.Value);
            }
            else
            {
                levels.Unset(change.Name);
            }

            BrokerLogMessages.LogLevelChanged(logger, nodeId, change.Name, change.Value ?? "(unset)");
        }

        return ConfigError.None;
    }

    /// <summary>Handles one BROKER_LOGGER resource on a controller listener.</summary>
    public IncrementalAlterConfigsResponse.AlterConfigsResourceResponse Respond(
        IncrementalAlterConfigsRequest.AlterConfigsResource requested, bool validateOnly)
    {
        ConfigAlteration alteration = ConfigAlteration.Of(requested);
        ConfigError error = ConfigChecks.CheckForm(alteration);
        error = error.IsFailure ? error : Alter(alteration, validateOnly);
        return new()
        {
            ResourceType = (sbyte)ConfigResourceType.BrokerLogger,
            ResourceName = requested.ResourceName,
            ErrorCode = error.Code,
            ErrorMessage = error.Message,
        };
    }

    private static bool TryParseId(string text, out int id) =>
        int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out id);

    private ConfigError Check(ConfigKeyChange change)
    {
        if (change.Operation is ConfigOperation.Append or ConfigOperation.Subtract)
        {
            string operation = change.Operation == ConfigOperation.Append ? "APPEND" : "SUBTRACT";
            return ConfigError.InvalidRequest(
                $"{operation} operation is not allowed for the BROKER_LOGGER resource");
        }

        if (change.Operation is not (ConfigOperation.Set or ConfigOperation.Delete))
        {
            return ConfigError.InvalidRequest(
                $"Unknown operation type {(sbyte)change.Operation} is not allowed for the BROKER_LOGGER resource");
        }

        if (!levels.Exists(change.Name))
        {
            return ConfigError.InvalidConfig($"Logger {change.Name} does not exist!");
        }

        if (change.Operation == ConfigOperation.Set)
        {
            return LogLevels.Parse(change.Value) is not null
                ? ConfigError.None
                : ConfigError.InvalidConfig(
                    $"Cannot set the log level of {change.Name} to {change.Value} as it is not a supported log level."
                    + $" Valid log levels are {string.Join(", ", LogLevels.Names)}");
        }

        return change.Name == LogLevels.Root
            ? ConfigError.InvalidRequest($"Removing the log level of the {LogLevels.Root} logger is not allowed")
            : ConfigError.None;
    }
}
