using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Quorum.Configs;

/// <summary>The values of <see cref="SchemaValidation.ModeKey"/>.</summary>
public enum ValidationMode
{
    Id,
    Payload,
    Report,
}

/// <summary>The values of <see cref="SchemaValidation.StrictKey"/>.</summary>
public enum Strictness
{
    Lenient,
    Strict,

    /// <summary>Strict, and a value must not begin with a schema id.</summary>
    PlainJson,
}

/// <summary>The validation of either the keys or the values of a topic.</summary>
/// <param name="Strategy">The short name of the subject name strategy.</param>
/// <param name="AllowsPlainJson">True if JSON without a schema id is checked, rather than refused.</param>
public sealed record ValidatedSide(bool IsKey, string Strategy, bool AllowsPlainJson);

/// <summary>The checks that the configs of a topic demand for its records. Redpanda's names win over Confluent's, as
/// they do in Redpanda.</summary>
/// <param name="Context">The registry's context that has the subjects, or null for the default one.</param>
/// <param name="Sides">At least one.</param>
public sealed record SchemaValidation(ValidationMode Mode, string? Context, IReadOnlyList<ValidatedSide> Sides)
{
    public const string ModeKey = "kraftsharp.schema.validation";
    public const string StrictKey = "kraftsharp.schema.validation.strict";
    public const string PlainJsonValue = "plain-json";
    public const string ByTopic = "TopicNameStrategy";
    public const string ByRecord = "RecordNameStrategy";
    public const string ByBoth = "TopicRecordNameStrategy";

    private const string ContextKey = "confluent.schema.validation.context.name";
    private const string DefaultContext = "default";
    private const string JavaPackage = "io.confluent.kafka.serializers.subject.";

    private static readonly SideKeys OfKeys = new(
        "key", "confluent.key.schema.validation", "redpanda.key.schema.id.validation",
        "confluent.key.subject.name.strategy", "redpanda.key.subject.name.strategy");

    private static readonly SideKeys OfValues = new(
        "value", "confluent.value.schema.validation", "redpanda.value.schema.id.validation",
        "confluent.value.subject.name.strategy", "redpanda.value.subject.name.strategy");

    /// <summary>All are hidden unless they are set, so that other topics are described as by Kafka.</summary>
    internal static ConfigKey[] Keys { get; } = Array.ConvertAll<ConfigKey, ConfigKey>(
        [
            .. OfKeys.Declare(), .. OfValues.Declare(),
            new(ContextKey, ConfigType.String, DefaultContext, new ConfigValidator.NonEmptyString(),
                "The context of the schema registry that has the subjects of a validated topic."),
            new(ModeKey, ConfigType.String, null, new ConfigValidator.OneOf("id", "payload", "report"),
                "What a validated topic checks: the schema id alone, or also the payload. With report, it checks both "
                + "and refuses nothing. Setting this also validates the values, unless their own setting is false."),
            new(StrictKey, ConfigType.String, "false", new ConfigValidator.OneOf("false", "true", PlainJsonValue),
                "With true, a topic that checks payloads also refuses what it otherwise only reports: invalid logical "
                + "types of Avro, and violations of the newer keywords of JSON Schema. With plain-json, it also "
                + "refuses a value that begins with a schema id."),
        ],
        static key => key with { IsInternal = true });

    /// <summary>Goes only as far as the other settings allow: a topic that checks only ids is lenient.</summary>
    public Strictness Strictness { get; private init; }

    /// <summary>True if the values may be JSON without a schema id, provided that their subject has a JSON Schema.
    /// </summary>
    public bool AllowsPlainJson => Sides.Any(side => side is { AllowsPlainJson: true, Strategy: ByTopic });

    public static IEnumerable<string> Names => Keys.Select(key => key.Name);

    public static bool IsKey(string name) => Names.Contains(name);

    /// <summary>Returns null for a topic that validates nothing.</summary>
    /// <param name="configs">The configs that are set on the topic.</param>
    public static SchemaValidation? Of(IReadOnlyDictionary<string, string> configs)
    {
        ValidationMode? mode = Enum.TryParse(Value(ModeKey), ignoreCase: true, out ValidationMode set) ? set : null;
        List<ValidatedSide> sides = [];
        foreach (SideKeys side in (SideKeys[])[OfKeys, OfValues])
        {
            bool isKey = side == OfKeys;
            bool? needsId = bool.TryParse(Value(side.RedpandaSwitch) ?? Value(side.Switch), out bool on) ? on : null;
            if (needsId ?? (!isKey && mode is not null))
            {
                sides.Add(new(isKey, StrategyOf(configs, isKey), needsId is null && mode != ValidationMode.Id));
            }
        }

        SchemaValidation rules = new(mode ?? ValidationMode.Id, ContextOf(configs), sides);
        Strictness strictness = Value(StrictKey) switch
        {
            PlainJsonValue when rules.AllowsPlainJson => Strictness.PlainJson,
            PlainJsonValue or "true" when rules.Mode != ValidationMode.Id => Strictness.Strict,
            _ => Strictness.Lenient,
        };
        return sides.Count == 0 ? null : rules with { Strictness = strictness };

        string? Value(string key) => configs.GetValueOrDefault(key)?.Trim();
    }

    /// <summary>Returns the short name of the strategy for a topic's keys or values, validated or not.</summary>
    public static string StrategyOf(IReadOnlyDictionary<string, string> configs, bool isKey)
    {
        SideKeys side = isKey ? OfKeys : OfValues;
        return (configs.GetValueOrDefault(side.RedpandaStrategy) ?? configs.GetValueOrDefault(side.Strategy) ?? ByTopic)
            .Trim().Split('.')[^1];
    }

    /// <summary>Returns the context that has a topic's subjects, or null for the default one.</summary>
    public static string? ContextOf(IReadOnlyDictionary<string, string> configs) =>
        configs.GetValueOrDefault(ContextKey)?.Trim() is { } name and not DefaultContext ? name : null;

    /// <summary>Returns the reason why a topic cannot have the validation in its configs, or null.</summary>
    public static string? Check(string topic, IReadOnlyDictionary<string, string> configs)
    {
        const string DeadLetters = "errors.deadletterqueue.group.enable";
        if (Of(configs) is null)
        {
            return null;
        }

        if (!TopicNames.CanBeTiered(topic) || topic == SchemasTopic.Name)
        {
            return $"Topic {topic} cannot validate schemas, because the cluster writes its own records to it.";
        }

        return bool.TryParse(configs.GetValueOrDefault(DeadLetters), out bool isQueue) && isQueue
            ? $"A topic with {DeadLetters}=true cannot validate schemas, because a share group would drop the dead "
                + "letters that it refuses."
            : null;
    }

    public bool Equals(SchemaValidation? other) => other is not null && Sides.SequenceEqual(other.Sides)
        && (Mode, Context, Strictness) == (other.Mode, other.Context, other.Strictness);

    public override int GetHashCode() => HashCode.Combine(Mode, Context, Strictness);

    private sealed record SideKeys(
        string Name, string Switch, string RedpandaSwitch, string Strategy, string RedpandaStrategy)
    {
        public ConfigKey[] Declare()
        {
            ConfigValidator.OneOf strategies = new(
                ByTopic, ByRecord, ByBoth, JavaPackage + ByTopic, JavaPackage + ByRecord, JavaPackage + ByBoth);
            return
            [
                new(Switch, ConfigType.Boolean, "false", null,
                    $"Refuses a record unless its {Name} has the id of a schema in the topic's subject."),
                new(RedpandaSwitch, ConfigType.Boolean, "false", null, $"Redpanda's name for {Switch}."),
                new(Strategy, ConfigType.String, JavaPackage + ByTopic, strategies,
                    $"The rule that gives the subject of a validated {Name}."),
                new(RedpandaStrategy, ConfigType.String, ByTopic, strategies, $"Redpanda's name for {Strategy}."),
            ];
        }
    }
}
