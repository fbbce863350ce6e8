using System.Globalization;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Controller.Topics;

/// <summary>Validates the configs that a resource would have after a change.</summary>
internal static class ConfigRules
{
    public static ApiError Check(
        ConfigResource resource,
        IReadOnlyDictionary<string, string> values,
        EffectiveConfigs configs,
        ConfigsImage image) => resource.Type switch
        {
            ConfigResourceType.Topic => CheckTopic(resource.Name, values, configs, image),
            ConfigResourceType.Broker => CheckBroker(resource.Name, values),
            ConfigResourceType.Group => CheckGroup(resource.Name, values, configs, image),
            ConfigResourceType.ClientMetrics => CheckClientMetrics(resource.Name, values),
            ConfigResourceType.BrokerLogger =>
                new(ErrorCode.InvalidRequest, "Loggers are no matter of the controller."),
            _ => new(ErrorCode.UnsupportedVersion, $"Unknown resource type {(sbyte)resource.Type}"),
        };

    /// <summary>Returns the value with which a stored config takes part in the check of a change, or null if it takes
    /// no part. An earlier version may have stored a key that no longer exists, or a value outside today's range. Such
    /// a config stays stored, and must not block the change of other keys.</summary>
    public static string? StoredValue(
        ConfigResource resource, KeyValuePair<string, string> stored, ICollection<string> changed,
        ControllerState state) => resource.Type switch
        {
            ConfigResourceType.Topic when !TopicConfigs.All.TryGet(stored.Key, out ConfigKey? key)
                || key.Check(stored.Value) is not null => null,
            ConfigResourceType.Broker when !ConfigVariables.ContainsVariable(stored.Value)
                && BrokerConfigs.CheckValues([stored]) is not null => null,
            ConfigResourceType.ClientMetrics when !ClientMetricsConfigs.All.TryGet(stored.Key, out _) => null,
            ConfigResourceType.Group => GroupConfigs.IsComparedWith(stored.Key, changed)
                ? state.Configs.GroupValue(state.Image.Configs, resource.Name, stored.Key)
                : null,
            _ => stored.Value,
        };

    private static ApiError CheckTopic(
        string name, IReadOnlyDictionary<string, string> values, EffectiveConfigs configs, ConfigsImage image)
    {
        if (name.Length == 0)
        {
            return new(ErrorCode.InvalidRequest, "Default topic resources are not allowed.");
        }

        if (TopicNameRules.Check(name) is { } wrong)
        {
            return new(ErrorCode.InvalidTopic, wrong);
        }

        string? error = TopicConfigs.Validate(values) ?? SchemaValidation.Check(name, values) ?? TieredTopics.Validate(
            key => configs.Topic(image, values, TopicConfigs.All[key]).Value,
            wasEnabled: TieredTopics.IsEnabled(image.For(ConfigResource.Topic(name))),
            nodeHasTiering: configs.BrokerValue(image, TieringKeys.Enable) == "true");
        return error is null ? ApiError.None : new(ErrorCode.InvalidConfig, error);
    }

    private static ApiError CheckBroker(string name, IReadOnlyDictionary<string, string> values)
    {
        if (name.Length > 0 && !int.TryParse(name, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _))
        {
            return new(ErrorCode.InvalidRequest, "Unable to parse broker name as a base 10 number.");
        }

        return BrokerConfigs.CheckWritten(values) is { } error ? new(ErrorCode.InvalidConfig, error) : ApiError.None;
    }

    private static ApiError CheckGroup(
        string name, IReadOnlyDictionary<string, string> values, EffectiveConfigs configs, ConfigsImage image)
    {
        if (name.Length == 0)
        {
            return new(ErrorCode.InvalidRequest, "Default group resources are not allowed.");
        }

        return GroupConfigs.Validate(values, key => configs.BrokerValue(image, key)) is { } error
            ? new(ErrorCode.InvalidConfig, error)
            : ApiError.None;
    }

    private static ApiError CheckClientMetrics(string name, IReadOnlyDictionary<string, string> values)
    {
        if (name.Length == 0)
        {
            return new(ErrorCode.InvalidRequest, "Subscription name can't be empty");
        }

        // Check all names, then all types, then the constraints, and report the first error.
        if (values.Keys.FirstOrDefault(static key => !ClientMetricsConfigs.All.TryGet(key, out _)) is { } unknown)
        {
            return new(ErrorCode.InvalidRequest, $"Unknown client metrics configuration: {unknown}");
        }

        Dictionary<string, object?> parsed = new(StringComparer.Ordinal);
        foreach ((string key, string value) in values)
        {
            ClientMetricsConfigs.All.TryGet(key, out ConfigKey? known);
            if (!ConfigValue.TryParse(known!, value, out object? result, out string? error))
            {
                return new(ErrorCode.InvalidConfig, error);
            }

            parsed[key] = result;
        }

        if (parsed.GetValueOrDefault("interval.ms") is long and (< 100 or > 3_600_000))
        {
            return new(
                ErrorCode.InvalidRequest,
                $"Invalid value {values["interval.ms"]} for interval.ms, interval must be between 100 and 3600000 "
                + "(1 hour)");
        }

        return values.TryGetValue("match", out string? match) && ClientMetricsConfigs.CheckMatch(match) is { } pattern
            ? new(ErrorCode.InvalidConfig, $"Illegal client matching pattern: {pattern}")
            : ApiError.None;
    }
}
