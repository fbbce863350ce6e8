using System.CommandLine;
using System.Globalization;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using ConfigSource = KRaftSharp.Quorum.Configs.ConfigSource;
using MetadataResourceType = KRaftSharp.Quorum.Metadata.ConfigResourceType;
using Secrets = KRaftSharp.Quorum.Configs.Secrets;

namespace KRaftSharp.Cli.Configs;

/// <summary><c>configs</c>: configurations of topics, brokers, groups, loggers and client metrics.</summary>
internal static class ConfigsCommand
{
    private const string DefaultName = "default";

    private static readonly Dictionary<string, ConfigResourceType> Types = new()
    {
        ["topic"] = ConfigResourceType.Topic,
        ["broker"] = ConfigResourceType.Broker,
        ["group"] = ConfigResourceType.Group,
        ["broker-logger"] = ConfigResourceType.BrokerLogger,
        ["client-metrics"] = ConfigResourceType.ClientMetrics,
    };

    public static Command Create(ClusterOptions options) =>
        options.AddTo(new("configs", "Manage the settings of topics, brokers, groups, loggers and client metrics")
        {
            Describe(options), Alter(options), List(options),
        });

    private static Command Describe(ClusterOptions options)
    {
        Argument<string> type = TypeArgument();
        Argument<string> name = NameArgument();
        Option<bool> all = new("--all") { Description = "Include default and inherited values" };
        Option<bool> documentation = new("--docs") { Description = "Show the description of each setting" };
        Option<string[]> keys = new("--key", "-k") { Description = "Only this setting; repeatable" };
        Command describe = new("describe", "Show settings") { type, name, all, documentation, keys };
        return describe.Run(options, async (context, cancellation) =>
        {
            ConfigResource resource = Resource(context.Required(type), context.Required(name));
            string[]? wanted = context.Value(keys) is { Length: > 0 } given ? given : null;
            bool withDocs = context.Value(documentation);
            await using KafkaAdmin admin = context.Admin();
            IReadOnlyList<ConfigEntry> entries = (await admin.Configs.DescribeAsync(
                [resource], new ConfigDetail { Keys = wanted, Synonyms = true, Documentation = withDocs },
                cancellation))[resource].Value;
            Report report = new(withDocs
                ? ["key", "value", "source", "read only", "documentation", "in words"]
                : ["key", "value", "source", "read only", "in words"])
            {
                Empty = "nothing is set; --all shows the defaults",
            };
            foreach (ConfigEntry entry in entries.Where(
                entry => wanted is not null || context.Value(all) || IsSetFor(resource, entry)))
            {
                Cell[] cells =
                [
                    entry.Name, entry.IsSensitive ? Cell.Of("", "(secret)").As(Tone.Dim) : entry.Value,
                    SourceOf(entry.Source).As(entry.IsDefault ? Tone.Dim : Tone.Plain), entry.IsReadOnly,
                ];
                Cell words = ConfigUnits.InWords(entry.Name, entry.Value);
                report.Add(withDocs ? [.. cells, entry.Documentation, words] : [.. cells, words]);
            }

            context.Screen.Show(report);

            // A broker hides the value of a key that it does not know, so it looks like a password.
            Confirmation.Tell(context, entries
                .Where(entry => entry.IsSensitive
                    && (ConfigSource)entry.Source is ConfigSource.DynamicBroker or ConfigSource.DynamicDefaultBroker)
                .Select(entry => ConfigEffects.OfUnreadKey(resource, entry.Name, new())).OfType<Effect>()
                .Select(effect => Effect.Notice(effect.Text)));
            return 0;
        });
    }

    private static Command Alter(ClusterOptions options)
    {
        Argument<string> type = TypeArgument();
        Argument<string> name = NameArgument();
        Option<string[]> set = new("--set", "-s") { Description = "key=value, such as retention.ms=30d; repeatable" };
        Option<string[]> delete = new("--delete", "-d")
        {
            Description = "Reset a setting to its default; repeatable",
            HelpName = "setting",
        };
        Option<string[]> append = new("--append") { Description = "Add to a list, key=value; repeatable" };
        Option<string[]> subtract = new("--subtract") { Description = "Remove from a list, key=value; repeatable" };
        Option<bool> dryRun = new("--dry-run") { Description = "Validate without applying changes" };
        Confirmation confirmation = new();
        Command alter = new("alter", "Change settings")
        {
            type, name, set, delete, append, subtract, dryRun, confirmation.Yes,
        };
        return alter.Run(options, async (context, cancellation) =>
        {
            ConfigResource resource = Resource(context.Required(type), context.Required(name));
            ConfigChange[] changes =
            [
                .. ConfigEdits.Parse(context.Value(set)),
                .. (context.Value(delete) ?? []).Select(ConfigChange.Delete),
                .. Parse(context.Value(append), ConfigOperation.Append),
                .. Parse(context.Value(subtract), ConfigOperation.Subtract),
            ];
            Usage.RejectIf(changes.Length == 0, "nothing to change: give --set, --delete, --append or --subtract");
            bool checkOnly = context.Value(dryRun);
            await using KafkaAdmin admin = context.Admin();
            var effects = await ConfigEdits.PlanAsync(context, admin, resource, changes, cancellation);
            ConfigEdits.PrintInWords(context, changes);
            string[] topics = resource.Type == ConfigResourceType.Topic ? [resource.Name] : [];
            ChangeReport log = await confirmation.ReviewAsync(context, effects, topics, checkOnly, cancellation);
            if (!checkOnly)
            {
                await admin.Configs.AlterAsync(resource, changes, validateOnly: false, cancellation);
            }

            foreach (ConfigChange change in changes)
            {
                string? value = Secrets.Shown((MetadataResourceType)resource.Type, change.Name, change.Value);
                string what = change.Operation == ConfigOperation.Delete
                    ? $"{change.Name} reset to its default"
                    : $"{change.Name} {change.Operation.ToString().ToLowerInvariant()} {value}";
                log.AddFor(
                    change.Name, Outcome.Ok, checkOnly ? $"{what}: allowed" : what, ("key", change.Name),
                    ("value", value), ("operation", change.Operation.ToString().ToLowerInvariant()),
                    ("altered", !checkOnly));
            }

            return context.Finish(log);
        });
    }

    private static Command List(ClusterOptions options)
    {
        Option<string[]> types = new("--type") { Description = "Only this type; repeatable" };
        types.AcceptOnlyFromAmong([.. Types.Keys]);
        Command list = new("list", "List the resources that have settings") { types };
        return list.Run(options, async (context, admin, cancellation) =>
        {
            Report report = new("type", "name");
            foreach (ConfigResource resource in await admin.Configs.ListResourcesAsync(
                context.Value(types)?.Select(type => Types[type]), cancellation))
            {
                report.Add(
                    Types.FirstOrDefault(pair => pair.Value == resource.Type).Key ?? resource.Type.ToString(),
                    resource.Name.Length == 0 ? DefaultName : resource.Name);
            }

            context.Screen.Show(report);
        });
    }

    private static Argument<string> TypeArgument()
    {
        Argument<string> type = new("type") { Description = string.Join(", ", Types.Keys) };
        type.AcceptOnlyFromAmong([.. Types.Keys]);
        return type;
    }

    private static Argument<string> NameArgument() => new("name")
    {
        Description = "Topic, group, metrics subscription or node id; 'default' for all brokers",
    };

    private static ConfigResource Resource(string type, string name) => Types[type] switch
    {
        ConfigResourceType.Broker when name == DefaultName => ConfigResource.AllBrokers,
        ConfigResourceType.Broker or ConfigResourceType.BrokerLogger when !int.TryParse(
            name, NumberStyles.None, CultureInfo.InvariantCulture, out _) =>
            throw new ArgumentException($"the broker name must be a node id or 'default', not '{name}'"),
        var known => new ConfigResource(known, name),
    };

    private static IEnumerable<ConfigChange> Parse(string[]? pairs, ConfigOperation operation) =>
        KeyValueOption.Parse(pairs).Select(pair => new ConfigChange(pair.Key, operation, pair.Value));

    // Inherited values do not count.
    private static bool IsSetFor(ConfigResource resource, ConfigEntry entry) => resource.Type switch
    {
        ConfigResourceType.Broker => (ConfigSource)entry.Source
            is ConfigSource.DynamicBroker or ConfigSource.DynamicDefaultBroker or ConfigSource.StaticBroker,
        ConfigResourceType.Topic => (ConfigSource)entry.Source == ConfigSource.DynamicTopic,
        _ => !entry.IsDefault,
    };

    private static Cell SourceOf(sbyte source) => (ConfigSource)source switch
    {
        ConfigSource.DynamicTopic => "topic",
        ConfigSource.DynamicBroker => "broker",
        ConfigSource.DynamicDefaultBroker => "all brokers",
        ConfigSource.StaticBroker => "file",
        ConfigSource.Default => "default",
        ConfigSource.DynamicBrokerLogger => "logger",
        ConfigSource.ClientMetrics => "client metrics",
        ConfigSource.Group => "group",
        _ => "unknown",
    };
}
