using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Configs;
using ConfigEntry = KRaftSharp.Client.Admin.ConfigEntry;
using LossMark = KRaftSharp.Quorum.Metadata.LossMark;

namespace KRaftSharp.Operations.Effects;

/// <summary>Finds the <see cref="Effect"/>s of a change of configs, so that the user can be told before it is made. It
/// names a key that no broker reads, a change that leaves the value as it is, and the records that the change deletes.
/// For a mistyped key it suggests the right one.</summary>
internal static class ConfigEffects
{
    private const string OwnPrefix = "kraftsharp.";

    /// <param name="current">All configs of the resource, as a broker describes them; null if it does not.</param>
    /// <param name="changes">Changes that the cluster has validated.</param>
    public static IEnumerable<Effect> Of(
        ConfigResource resource, IReadOnlyList<ConfigEntry>? current, IEnumerable<ConfigChange> changes,
        NodeFacts node) =>
        changes.Select(change => change.Operation == ConfigOperation.Delete
            ? OfReset(resource, current, change.Name)
            : OfUnreadKey(resource, change.Name, node, change.Value) ?? OfSameValue(resource, current, change))
        .OfType<Effect>();

    /// <summary>For a change of the default of all brokers, names the brokers that keep a value of their own.</summary>
    public static IEnumerable<Effect> OfOverrides(
        ConfigResource resource, IEnumerable<ConfigChange> changes, Func<string, IEnumerable<int>> brokersThatSet) =>
        from change in changes
        where resource is { Type: ConfigResourceType.Broker, Name: "" }
        let brokers = string.Join(", ", brokersThatSet(change.Name))
        where brokers.Length > 0
        select Effect.Notice($"This has no effect on broker {brokers}, which has its own value of {change.Name}.");

    /// <summary>Returns those of a resource's configs that are set on the resource itself.</summary>
    public static IEnumerable<(string Key, string? Value)> SetOn(
        ConfigResource resource, IReadOnlyList<ConfigEntry>? current) =>
        from one in current ?? [] where IsSetOn(resource, one) select (one.Name, one.Value);

    public static IEnumerable<Effect> Of(DataLoss? loss) => loss?.Sentences.Select(text => new Effect(
        loss switch
        {
            { HarmsInternalTopic: true } => EffectKind.Harm,
            { Records: 0, HasMoreToCome: false } => EffectKind.Notice,
            _ => EffectKind.Loss,
        },
        text)
    { IsUnchecked = loss.Records is null }) ?? [];

    /// <summary>For a change that the cluster has rejected, returns a question such as "Did you mean 'retention.ms'?"
    /// for the first key that is probably mistyped, or null.</summary>
    /// <remarks>Unknown keys are accepted as configs of a broker, so a misspelling cannot be why such a change was
    /// rejected. For those configs, only a key with a wrong unit gets a question.</remarks>
    public static string? Suggest(ConfigResourceType type, IEnumerable<(string Key, string? Value)> settings) => (
        from one in settings
        let question = type switch
        {
            ConfigResourceType.Broker => QuestionOfUnit(type, one.Key, one.Value),
            _ => IsKnown(type, one.Key) ? null : Question(type, one.Key, one.Value, []),
        }
        where question is { Length: > 0 }
        select question.Trim()).FirstOrDefault();

    /// <summary>Names a key that brokers store, as Kafka does for its plugins, but do not read.</summary>
    public static Effect? OfUnreadKey(ConfigResource resource, string key, NodeFacts node, string? value = null)
    {
        if (resource.Type != ConfigResourceType.Broker)
        {
            return null;
        }

        if (!IsKnown(resource.Type, key))
        {
            string question = Question(resource.Type, key, value, []);
            return IsOwn(key) || NearSettings.Of(key).Length > 0
                ? Effect.Mistake($"The setting '{key}' is not known.{question}")
                : Effect.Notice($"The setting '{key}' has no effect: it is not known to brokers.{question}");
        }

        string? reason = OwnConfigs.All.TryGet(key, out _) && BrokerConfigs.FindDynamic(key) is null
            ? "a node reads it only from its config file"
            : node.IgnoredKeys?.GetValueOrDefault(key);
        return reason is null ? null : Effect.Notice($"The setting '{key}' has no effect: {reason}.");
    }

    /// <summary>True if two texts are the same value of a key.</summary>
    public static bool IsSame(ConfigResourceType type, string key, string? one, string? other) =>
        TableOf(type)?.TryGet(key, out ConfigKey? known) == true
            ? ConfigValue.Normalize(known, one) == ConfigValue.Normalize(known, other)
            : one == other;

    private static Effect? OfReset(ConfigResource resource, IReadOnlyList<ConfigEntry>? current, string key)
    {
        if (current is null || resource.Type == ConfigResourceType.BrokerLogger
            || current.Any(entry => entry.Name == key && IsSetOn(resource, entry)))
        {
            return null;
        }

        string[] set = [.. SetOn(resource, current).Select(entry => entry.Key)];

        // Another vendor's broker describes keys that our tables lack.
        bool isKnown = IsKnown(resource.Type, key) || current.Any(entry => entry.Name == key);
        string more = current.FirstOrDefault(entry => entry.Name == key)?.Source switch
        {
            (sbyte)ConfigSource.DynamicDefaultBroker => " Its value is the default of all brokers.",
            (sbyte)ConfigSource.DynamicBroker => " Its value comes from the broker.",
            (sbyte)ConfigSource.StaticBroker => " Its value comes from the broker's config file.",
            _ when isKnown => SimilarNames.Question(key, set),
            _ => $" The setting is not known.{Question(resource.Type, key, null, set)}",
        };
        return Effect.Nothing(key, $"Nothing to reset: {key} is not set on {NameOf(resource)}.{more}");
    }

    private static Effect? OfSameValue(
        ConfigResource resource, IReadOnlyList<ConfigEntry>? current, ConfigChange change)
    {
        string key = change.Name;

        // Setting a key such as ssl.keystore.location to the same path makes the broker read that file again, so such a
        // change does have an effect.
        if (current?.FirstOrDefault(entry => entry.Name == key) is not { Value: { } old } entry
            || key.EndsWith(".location", StringComparison.Ordinal))
        {
            return null;
        }

        IReadOnlyList<string> items = ConfigValue.ParseList(old), operand = ConfigValue.ParseList(change.Value ?? "");
        string? text = change.Operation switch
        {
            ConfigOperation.Subtract when operand.Except(items).FirstOrDefault() is { } absent
                && !operand.Intersect(items).Any() =>
                $"Nothing to subtract: {key} is '{old}', which lacks '{absent}'.{SimilarNames.Question(absent, items)}",
            _ when !IsSetOn(resource, entry) => null,
            ConfigOperation.Append when !operand.Except(items).Any() => $"Nothing to append: {key} is already '{old}'.",
            ConfigOperation.Set when IsSame(resource.Type, key, old, change.Value) =>
                $"Nothing to set: {key} is already '{old}'.",
            _ => null,
        };
        return text is null ? null : Effect.Nothing(key, text);
    }

    private static bool IsSetOn(ConfigResource resource, ConfigEntry entry) =>
        (ConfigSource)entry.Source == resource switch
        {
            { Type: ConfigResourceType.Topic } => ConfigSource.DynamicTopic,
            { Type: ConfigResourceType.Broker, Name: "" } => ConfigSource.DynamicDefaultBroker,
            { Type: ConfigResourceType.Broker } => ConfigSource.DynamicBroker,
            { Type: ConfigResourceType.Group } => ConfigSource.Group,
            { Type: ConfigResourceType.ClientMetrics } => ConfigSource.ClientMetrics,
            _ => ConfigSource.DynamicBrokerLogger,
        };

    private static bool IsOwn(string key) => key.StartsWith(OwnPrefix, StringComparison.Ordinal);

    // The key of a listener can also have the prefix of a SASL mechanism.
    private static bool IsKnown(ConfigResourceType type, string key) => type == ConfigResourceType.Broker
        ? (BrokerConfigs.FindDynamic(key) ?? BrokerConfigs.Find(key)) is not null || OwnConfigs.All.TryGet(key, out _)
            || (key.Split('.', 5) is ["listener", "name", _, _, var bare] && BrokerConfigs.Find(bare) is not null)
            || BalanceConfigs.IsRunKey(key) || ConfigVariables.IsProviderKey(key) || key == LossMark.Key
        : TableOf(type)?.TryGet(key, out _) != false;

    private static string Question(ConfigResourceType type, string key, string? value, string[] set)
    {
        IEnumerable<string> known = (TableOf(type)?.All ?? []).Select(one => one.Name);
        return QuestionOfUnit(type, key, value) ?? (TwinOf(type, key) is { } twin
            ? $" Did you mean '{twin}'?"
            : SimilarNames.Question(key, SimilarNames.Of(key, set.Concat(known)).Take(1)));
    }

    /// <summary>Suggests the right key for one with a wrong unit, together with the value: <c>retention.ms=24h</c> for
    /// <c>retention.hours=24</c>. The same number under the right key would delete nearly all records.</summary>
    private static string? QuestionOfUnit(ConfigResourceType type, string key, string? value)
    {
        if (ConfigUnits.InBaseUnit(key) is not var (basic, unit))
        {
            return null;
        }

        string? name = TableOf(type)?.TryGet(basic, out _) == true ? basic : TwinOf(type, basic);
        string setting = value switch
        {
            null => "",
            [not '-', ..] when char.IsAsciiDigit(value[^1]) => $"={value}{unit}",
            _ => $"={value}",
        };
        return name is null ? null : $" Did you mean '{name}{setting}'?";
    }

    /// <summary>Returns the topic's or group's key for a broker's key, or the reverse, such as <c>retention.ms</c> for
    /// <c>log.retention.ms</c>. Mixing those up is the most common mistake.</summary>
    private static string? TwinOf(ConfigResourceType type, string key) => type == ConfigResourceType.Broker
        ? TopicConfigs.All.All.Concat(GroupConfigs.All.All)
            .FirstOrDefault(one => one.Name == key && one.Synonyms.Count > 0)?.Synonyms[0].Name
        : TableOf(type)?.All.FirstOrDefault(one => one.Synonyms.Any(synonym => synonym.Name == key))?.Name;

    private static ConfigTable? TableOf(ConfigResourceType type) => type switch
    {
        ConfigResourceType.Topic => TopicConfigs.All,
        ConfigResourceType.Broker => BrokerConfigs.Dynamic,
        ConfigResourceType.Group => GroupConfigs.All,
        ConfigResourceType.ClientMetrics => ClientMetricsConfigs.All,
        _ => null,
    };

    private static string NameOf(ConfigResource resource) => resource switch
    {
        { Type: ConfigResourceType.Topic } => $"topic '{resource.Name}'",
        { Type: ConfigResourceType.Broker, Name: "" } => "the default of all brokers",
        { Type: ConfigResourceType.Broker } => $"broker {resource.Name}",
        { Type: ConfigResourceType.Group } => $"group '{resource.Name}'",
        _ => $"'{resource.Name}'",
    };
}
