using System.Globalization;

namespace KRaftSharp.Quorum.Configs;

/// <summary>The group configs (KIP-848, KIP-932, KIP-1071).</summary>
public static class GroupConfigs
{
    private const string AssignorName = "streams.assignor.name";
    private const string RackAwareTags = "streams.rack.aware.assignment.tags";
    private const string DeadLetterTopic = "errors.deadletterqueue.topic.name";

    /// <summary>The keys whose minimum or maximum is a broker config.</summary>
    private static readonly (string Name, string? Min, string? Max)[] Bounded =
    [
        ("consumer.heartbeat.interval.ms",
            "group.consumer.min.heartbeat.interval.ms", "group.consumer.max.heartbeat.interval.ms"),
        ("consumer.session.timeout.ms",
            "group.consumer.min.session.timeout.ms", "group.consumer.max.session.timeout.ms"),
        ("consumer.assignment.interval.ms",
            "group.consumer.min.assignment.interval.ms", "group.consumer.max.assignment.interval.ms"),
        ("share.heartbeat.interval.ms",
            "group.share.min.heartbeat.interval.ms", "group.share.max.heartbeat.interval.ms"),
        ("share.session.timeout.ms", "group.share.min.session.timeout.ms", "group.share.max.session.timeout.ms"),
        ("share.record.lock.duration.ms",
            "group.share.min.record.lock.duration.ms", "group.share.max.record.lock.duration.ms"),
        ("share.delivery.count.limit", "group.share.min.delivery.count.limit", "group.share.max.delivery.count.limit"),
        ("share.partition.max.record.locks",
            "group.share.min.partition.max.record.locks", "group.share.max.partition.max.record.locks"),
        ("share.assignment.interval.ms",
            "group.share.min.assignment.interval.ms", "group.share.max.assignment.interval.ms"),
        ("streams.heartbeat.interval.ms",
            "group.streams.min.heartbeat.interval.ms", "group.streams.max.heartbeat.interval.ms"),
        ("streams.session.timeout.ms", "group.streams.min.session.timeout.ms", "group.streams.max.session.timeout.ms"),
        ("streams.num.standby.replicas", null, "group.streams.max.standby.replicas"),
        ("streams.assignment.interval.ms",
            "group.streams.min.assignment.interval.ms", "group.streams.max.assignment.interval.ms"),
        ("streams.task.offset.interval.ms", "group.streams.min.task.offset.interval.ms", null),
        ("streams.num.warmup.replicas", null, "group.streams.max.warmup.replicas"),
    ];

    /// <summary>For each kind of group, the keys of its heartbeat interval, session timeout and assignment interval.
    /// </summary>
    public static IReadOnlyList<(string Kind, string Heartbeat, string Session, string Assignment)> Times { get; } =
    [
        ("consumer", "consumer.heartbeat.interval.ms", "consumer.session.timeout.ms",
            "consumer.assignment.interval.ms"),
        ("share", "share.heartbeat.interval.ms", "share.session.timeout.ms", "share.assignment.interval.ms"),
        ("streams", "streams.heartbeat.interval.ms", "streams.session.timeout.ms", "streams.assignment.interval.ms"),
    ];

    public static ConfigTable All { get; } = new(GroupConfigTable.Keys);

    /// <summary>Validates group configs. Returns Kafka's error message or null.</summary>
    /// <param name="broker">Returns the effective value of a broker config.</param>
    public static string? Validate(IReadOnlyDictionary<string, string> configs, Func<string, string?> broker)
    {
        foreach (string name in configs.Keys)
        {
            if (!All.TryGet(name, out _))
            {
                return $"Unknown group config name: {name}";
            }
        }

        if (configs.TryGetValue(RackAwareTags, out string? tags)
            && ConfigValue.ParseList(tags) is var keys && keys.Distinct(StringComparer.Ordinal).Count() != keys.Count)
        {
            return $"{RackAwareTags} must not contain duplicate tag keys.";
        }

        foreach ((string name, string value) in configs)
        {
            if (All[name].Check(value) is { } error)
            {
                return error;
            }
        }

        configs = ConfigValue.Normalize(All, configs);
        return CheckBounds(configs, broker) ?? CheckAssignor(configs, broker) ?? CheckSessions(configs, broker)
            ?? CheckDeadLetterTopic(configs);
    }

    /// <summary>Clamps a value to the broker's bounds, which may have changed since the value was set.</summary>
    public static string Clamp(string name, string value, Func<string, string?> broker)
    {
        foreach ((string bounded, string? min, string? max) in Bounded)
        {
            if (bounded != name)
            {
                continue;
            }

            int number = Number(value);
            number = min is null ? number : Math.Max(number, Number(broker(min)!));
            number = max is null ? number : Math.Min(number, Number(broker(max)!));
            return number.ToString(CultureInfo.InvariantCulture);
        }

        return value;
    }

    /// <summary>Returns the broker's keys for the bounds of a group config, and its key for the default.</summary>
    public static (string? Min, string Default, string? Max) BrokerKeysOf(string name)
    {
        (_, string? min, string? max) = Array.Find(Bounded, one => one.Name == name);
        return (min, All[name].Synonyms[0].Name, max);
    }

    /// <summary>True if <see cref="Validate"/> compares a config with one of the others.</summary>
    internal static bool IsComparedWith(string name, ICollection<string> others) => Times.Any(kind =>
        (name == kind.Session && others.Contains(kind.Heartbeat))
        || (name == kind.Heartbeat && others.Contains(kind.Session)));

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static string? CheckBounds(IReadOnlyDictionary<string, string> configs, Func<string, string?> broker)
    {
        foreach ((string name, string? minName, string? maxName) in Bounded)
        {
            if (!configs.TryGetValue(name, out string? text))
            {
                continue;
            }

            int value = Number(text);
            int min = minName is null ? int.MinValue : Number(broker(minName)!);
            int max = maxName is null ? int.MaxValue : Number(broker(maxName)!);
            if (value < min || value > max)
            {
                return (minName, maxName) switch
                {
                    (null, _) => $"{name} must be less than or equal to {max}",
                    (_, null) => $"{name} must be greater than or equal to {min}",
                    _ => $"{name} must be in the range {min} to {max} inclusive.",
                };
            }
        }

        return null;
    }

    private static string? CheckAssignor(IReadOnlyDictionary<string, string> configs, Func<string, string?> broker)
    {
        IReadOnlyList<string> known = ConfigValue.ParseList(broker("group.streams.assignors") ?? "");
        return configs.TryGetValue(AssignorName, out string? name) && !known.Contains(name)
            ? $"{AssignorName} '{name}' is not a registered task assignor. Registered assignors are: "
                + $"[{string.Join(", ", known)}]."
            : null;
    }

    private static string? CheckSessions(IReadOnlyDictionary<string, string> configs, Func<string, string?> broker)
    {
        foreach ((_, string heartbeat, string session, _) in Times)
        {
            if (!configs.ContainsKey(session) && !configs.ContainsKey(heartbeat))
            {
                continue;
            }

            if (Value(session) <= Value(heartbeat))
            {
                return $"{session} must be greater than {heartbeat}";
            }

            int Value(string name) => Number(configs.GetValueOrDefault(name) ?? broker(BrokerKeysOf(name).Default)!);
        }

        return null;
    }

    private static string? CheckDeadLetterTopic(IReadOnlyDictionary<string, string> configs) =>
        configs.TryGetValue(DeadLetterTopic, out string? topic) && topic.StartsWith("__", StringComparison.Ordinal)
            ? $"{DeadLetterTopic}: DLQ topic name must not start with '__'"
            : null;
}
