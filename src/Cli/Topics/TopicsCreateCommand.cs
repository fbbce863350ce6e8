using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Topics;

internal static class TopicsCreateCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string[]> names = ListArgument.Required("topic", "Topic names");
        Option<int?> partitions = new("--partitions", "-p")
        {
            Description = "Number of partitions (default: the broker's num.partitions)",
        };
        Option<short?> replication = new("--replication-factor", "-r")
        {
            Description = "Number of replicas per partition (default: the broker's default.replication.factor)",
        };
        Option<string[]> configs = new("--config", "-c")
        {
            Description = "A setting, key=value, such as retention.ms=30d or retention.bytes=10GB; repeatable",
        };
        Option<bool> ifNotExists = new("--if-not-exists") { Description = "Succeed if the topic already exists" };
        Option<bool> dryRun = new("--dry-run", "--validate-only") { Description = "Validate without creating topics" };
        Command command = new("create", "Create topics")
        {
            names, partitions, replication, configs, ifNotExists, dryRun,
        };
        return command.Run(options, async (context, cancellation) =>
        {
            RejectSettingAsName(context.Required(names));
            ConfigChange[] settings = [.. ConfigEdits.Parse(context.Value(configs))];
            bool checkOnly = context.Value(dryRun);
            await using KafkaAdmin admin = context.Admin();
            NewTopic[] wanted =
            [
                .. context.Required(names).Distinct().Select(name => new NewTopic(name)
                {
                    Partitions = context.Value(partitions) ?? -1,
                    ReplicationFactor = context.Value(replication) ?? -1,
                    Configs = settings.ToDictionary(one => one.Name, one => one.Value!),
                }),
            ];
            var results = await admin.Topics.CreateAsync(wanted, checkOnly, cancellation);
            Confirmation.Tell(context, results.Where(one => one.Value.IsOk).SelectMany(one =>
                TopicEffects.OfCreation(one.Key).Concat(TopicEffects.OfMinIsr(
                    one.Key, one.Value.Value.ReplicationFactor, settings.Select(set => (set.Name, set.Value))))));
            foreach (string name in results.Where(one => one.Value.IsOk).Select(one => one.Key))
            {
                Confirmation.Tell(
                    context, await ConfigEdits.OfValidationAsync(context, name, null, settings, cancellation));
            }

            if (context.Value(ifNotExists))
            {
                await WarnOfDifferencesAsync(
                    context, admin, [.. wanted.Where(one => results[one.Name].Error == ErrorCode.TopicAlreadyExists)],
                    cancellation);
            }

            ConfigEdits.PrintInWords(context, results.Values.Any(result => result.IsOk) ? settings : []);
            if (!checkOnly)
            {
                await WaitUntilVisibleAsync(
                    admin, [.. results.Where(one => one.Value.IsOk).Select(one => one.Key)], cancellation);
            }

            return context.Finish(Describe(results, settings, checkOnly, context.Value(ifNotExists)));
        });
    }

    /// <summary>Refuses a number or <c>key=value</c> beside a name, which would get the default settings.</summary>
    private static void RejectSettingAsName(string[] names)
    {
        string? setting = names.FirstOrDefault(IsSetting);
        Usage.RejectIf(
            setting is not null && !names.All(IsSetting),
            $"'{setting}' would be a topic of its own; give settings with options, as in --partitions 3, "
            + "--replication-factor 3 or --config key=value, or create that topic with a separate command");

        static bool IsSetting(string name) => name.All(char.IsAsciiDigit) || name.Contains('=');
    }

    private static ChangeReport Describe(
        IReadOnlyDictionary<string, Outcome<CreatedTopic>> results, ConfigChange[] settings, bool checkOnly,
        bool mayExist)
    {
        ChangeReport changes = new();
        foreach ((string name, Outcome<CreatedTopic> result) in results)
        {
            if (result.Error == ErrorCode.TopicAlreadyExists && mayExist)
            {
                changes.Done($"topic {name} already exists", ("topic", name), ("created", false));
                continue;
            }

            CreatedTopic created = result.IsOk ? result.Value : new CreatedTopic(name, Uuid.Zero, -1, -1);
            string? question = result.Error == ErrorCode.InvalidConfig
                ? ConfigEffects.Suggest(ConfigResourceType.Topic, settings.Select(one => (one.Name, one.Value)))
                : null;
            changes.Add(
                question is null ? result : new Outcome(result.Error, $"{result.Text}. {question}"),
                checkOnly
                    ? $"topic {name} could be created"
                    : $"created topic {name}: {Amounts.Of(created.Partitions, "partition")}, "
                        + $"replication factor {created.ReplicationFactor}, id {created.Id}",
                ("topic", name), ("created", result.IsOk && !checkOnly), ("id", created.Id),
                ("partitions", Cell.Known(created.Partitions)),
                ("replication", Cell.Known(created.ReplicationFactor)));
        }

        return changes;
    }

    private static async Task WarnOfDifferencesAsync(
        ToolContext context, KafkaAdmin admin, NewTopic[] existing, CancellationToken cancellation)
    {
        if (existing.Length == 0)
        {
            return;
        }

        var topics = await admin.Topics.DescribeAsync([.. existing.Select(one => one.Name)], cancellation);
        var configs = await admin.Configs.DescribeAsync(
            [.. existing.Select(one => ConfigResource.Topic(one.Name))], new ConfigDetail(), cancellation);
        Confirmation.Tell(context, existing.Where(one => topics[one.Name].IsOk).SelectMany(one =>
            TopicEffects.OfRepeatedCreation(
                one, topics[one.Name].Value,
                configs[ConfigResource.Topic(one.Name)] is { IsOk: true } current ? current.Value : [])));
    }

    // Brokers learn of a new topic asynchronously. Wait, so that the user's next command finds it.
    private static async Task WaitUntilVisibleAsync(
        KafkaAdmin admin, IReadOnlyCollection<string> created, CancellationToken cancellation)
    {
        const int maxAttempts = 50;
        TimeSpan pause = TimeSpan.FromMilliseconds(100);
        for (int i = 0; i < maxAttempts && created.Count > 0; i++)
        {
            IReadOnlyDictionary<string, Outcome<TopicView>> known = await admin.Topics.DescribeAsync(
                created, cancellation);
            if (known.Values.All(topic => topic.Error != ErrorCode.UnknownTopicOrPartition))
            {
                return;
            }

            await Task.Delay(pause, cancellation);
        }
    }
}
