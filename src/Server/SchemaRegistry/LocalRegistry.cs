using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Registry;
using KRaftSharp.Registry.Rules;
using KRaftSharp.Registry.State;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.SchemaRegistry;

/// <summary>The schema registry of this node. Nothing is loaded before its first use.</summary>
internal sealed class LocalRegistry(KafkaNode node)
{
    private readonly Lock _lock = new();
    private bool _hasWarned;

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

    /// <summary>Returns the topics that validate their records, with their rules.</summary>
    public static IEnumerable<(string Topic, SchemaValidation Validation)> ValidatedTopics(MetadataImage image) =>
        from resource in image.Configs.Resources.Keys
        where resource.Type == ConfigResourceType.Topic
        let validation = SchemaValidation.Of(image.Configs.For(resource))
        where validation is not null
        select (resource.Name, validation);

    /// <summary>Returns null for a topic that validates nothing.</summary>
    /// <param name="configs">The configs that are set on the topic.</param>
    /// <param name="snapshot">Other schemas than those that this node has loaded.</param>
    public TopicValidator? NewValidator(
        string topic, IReadOnlyDictionary<string, string> configs, RegistrySnapshot? snapshot = null)
    {
        if (SchemaValidation.Of(configs) is not { } rules)
        {
            return null;
        }

        IEnumerable<RecordValidator> sides =
            from side in rules.Sides
            let checks = new RecordChecks(
                rules.Mode != ValidationMode.Id, side.AllowsPlainJson, rules.Strictness != Strictness.Lenient,
                ForbidsId: !side.IsKey && rules.Strictness == Strictness.PlainJson)
            select Api.CreateValidator(RuleOf(topic, side.IsKey, configs), checks, snapshot);
        return new([.. sides], rules.Mode == ValidationMode.Report);
    }

    /// <summary>Returns the configs that are set on a topic.</summary>
    public IReadOnlyDictionary<string, string> ConfigsOf(string topic) =>
        node.Image.Configs.For(ConfigResource.Topic(topic));

    public static SubjectRule RuleOf(string topic, bool isKey, IReadOnlyDictionary<string, string> configs)
    {
        SubjectStrategy strategy = SchemaValidation.StrategyOf(configs, isKey) switch
        {
            SchemaValidation.ByRecord => SubjectStrategy.RecordName,
            SchemaValidation.ByBoth => SubjectStrategy.TopicRecordName,
            _ => SubjectStrategy.TopicName,
        };
        return new(topic, isKey, strategy, SchemaValidation.ContextOf(configs));
    }

    private RegistryNode Create()
    {
        ILogger logger = node.Environment.Loggers.CreateLogger("kraftsharp.registry");
        SchemaTopicLog log = new(node, () => node.HasStarted);
        RegistryOptions options = new(node.ClusterId)
        {
            DefaultLevel = Enum.Parse<CompatibilityLevel>(
                node.Config.GetString(OwnConfigs.RegistryLevel)!.Replace("_", ""), ignoreCase: true),
            KeepsRuleSets = node.Config.GetBool(OwnConfigs.RegistryRuleSets),
            Limits = RegistryLimits.Of(BytePool.HeapLimitBytes),
            EnforcedRules = () =>
                from one in ValidatedTopics(node.Image)
                where one.Validation.Mode != ValidationMode.Report
                from side in one.Validation.Sides
                select RuleOf(one.Topic, side.IsKey, ConfigsOf(one.Topic)),
            RuleOf = (topic, isKey) => RuleOf(topic, isKey, ConfigsOf(topic)),
            OnRuleSetDropped = () =>
            {
                if (!Interlocked.Exchange(ref _hasWarned, true))
                {
                    RegistryLogMessages.RuleSetDropped(logger);
                }
            },
        };
        return new RegistryNode(
            log, options, node.Environment.Time,
            (offset, reason) => RegistryLogMessages.Skipped(logger, offset, reason));
    }
}
