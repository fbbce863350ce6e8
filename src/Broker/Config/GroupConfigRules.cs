using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Config;

/// <summary>The rules between a broker's group configs.</summary>
internal static class GroupConfigRules
{
    /// <summary>Returns the first error, as Kafka's text with the values added, or null.</summary>
    public static string? Validate(NodeConfig config)
    {
        foreach ((string kind, string heartbeat, string session, string assignment) in GroupConfigs.Times)
        {
            string? error = CheckRange(config, heartbeat) ?? CheckRange(config, session)
                ?? CheckLess(
                    config, GroupConfigs.BrokerKeysOf(heartbeat).Default, GroupConfigs.BrokerKeysOf(session).Default)
                ?? CheckRange(config, assignment) ?? AssignorNames.Check(config, kind);
            if (error is not null)
            {
                return error;
            }
        }

        if (config.GetList("group.share.assignors") is { Count: not 1 } assignors)
        {
            return $"group.share.assignors must contain exactly one assignor, but found {assignors.Count}";
        }

        if (!config.GetList("group.coordinator.rebalance.protocols").Contains("classic"))
        {
            return "group.coordinator.rebalance.protocols must contain classic, which cannot be disabled";
        }

        const string Tags = "group.streams.rack.aware.assignment.tags";
        IReadOnlyList<string> tags = ConfigValue.ParseList(config.Properties.GetValueOrDefault(Tags, ""));
        if (tags.Distinct().Count() < tags.Count)
        {
            return $"{Tags} must not contain duplicate tag keys.";
        }

        return CheckRange(config, "share.record.lock.duration.ms")
            ?? CheckMax(config, "group.share.max.size", "group.share.max.share.sessions")
            ?? CheckRange(config, "share.delivery.count.limit")
            ?? CheckRange(config, "share.partition.max.record.locks")
            ?? CheckMax(config, "group.streams.num.standby.replicas", "group.streams.max.standby.replicas")
            ?? CheckMax(config, "group.streams.min.task.offset.interval.ms", "group.streams.task.offset.interval.ms")
            ?? CheckMax(config, "group.streams.num.warmup.replicas", "group.streams.max.warmup.replicas");
    }

    /// <summary>Checks that the broker's default for a group config lies between its two bounds.</summary>
    private static string? CheckRange(NodeConfig config, string name)
    {
        (string? min, string key, string? max) = GroupConfigs.BrokerKeysOf(name);
        return CheckMax(config, min!, max!) ?? CheckMax(config, min!, key) ?? CheckMax(config, key, max!);
    }

    private static string? CheckMax(NodeConfig config, string smaller, string greater) =>
        config.GetLong(smaller) <= config.GetLong(greater)
            ? null
            : $"{greater} must be greater than or equal to {smaller} "
                + $"({config.GetLong(greater)}, {config.GetLong(smaller)})";

    private static string? CheckLess(NodeConfig config, string smaller, string greater) =>
        config.GetLong(smaller) < config.GetLong(greater)
            ? null
            : $"{smaller} must be less than {greater} ({config.GetLong(smaller)}, {config.GetLong(greater)})";
}
