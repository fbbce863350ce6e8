using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Topics;

/// <summary><c>topics alter</c>: validates a change for all named topics, and only then makes it in each.</summary>
internal sealed class TopicsAlterCommand(
    ToolContext context, KafkaAdmin admin, ConfigChange[] changes, int? count, CancellationToken cancellation)
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string[]> names = ListArgument.Required("topic", "Topic names");
        Option<int?> partitions = new("--partitions", "-p") { Description = "New, higher number of partitions" };
        Option<string[]> configs = new("--config", "-c")
        {
            Description = "A setting, key=value, such as retention.ms=30d or retention.bytes=10GB; repeatable",
        };
        Option<string[]> deleted = new("--delete-config")
        {
            Description = "Reset a setting to its default; repeatable",
            HelpName = "setting",
        };
        Option<bool> dryRun = new("--dry-run", "--validate-only") { Description = "Validate without applying changes" };
        Confirmation confirmation = new();
        Command command = new("alter", "Change the settings or the number of partitions of topics")
        {
            names, partitions, configs, deleted, dryRun, confirmation.Yes,
        };
        names.CompleteWith(Completions.Topics(options));
        return command.Run(options, async (context, cancellation) =>
        {
            ConfigChange[] changes =
            [
                .. ConfigEdits.Parse(context.Value(configs)),
                .. (context.Value(deleted) ?? []).Select(ConfigChange.Delete),
            ];
            string? setting = Array.Find(context.Required(names), name => name.Contains('=', StringComparison.Ordinal));
            Usage.RejectIf(setting is not null, $"'{setting}' is no topic; write --config before each setting");
            Usage.RejectIf(
                changes.Length == 0 && context.Value(partitions) is null,
                "nothing to change: give --partitions, --config or --delete-config");
            await using KafkaAdmin admin = context.Admin();
            return await new TopicsAlterCommand(context, admin, changes, context.Value(partitions), cancellation)
                .RunAsync(context.Required(names), confirmation, context.Value(dryRun));
        });
    }

    private async Task<int> RunAsync(string[] names, Confirmation confirmation, bool isDryRun)
    {
        IReadOnlyList<TopicView> topics = await TopicLookup.FindAsync(admin, names, cancellation);
        List<Effect> effects = [];
        foreach (TopicView topic in topics)
        {
            try
            {
                effects.AddRange((await PlanAsync(topic)).Select(effect => effect with
                {
                    Text = topics.Count == 1 || effect.Text.Contains($"'{topic.Name}'", StringComparison.Ordinal)
                        ? effect.Text
                        : $"Topic '{topic.Name}': {effect.Text}",
                    Item = effect.Item is string key ? (topic.Name, key) : effect.Item,
                }));
            }
            catch (KafkaException error) when (topics.Count > 1)
            {
                throw new KafkaException(error.Code, $"nothing was changed: topic '{topic.Name}': {error.Message}");
            }
        }

        ConfigEdits.PrintInWords(context, changes);
        ChangeReport report = await confirmation.ReviewAsync(context, effects, names, isDryRun, cancellation);
        string[] keys = [.. changes.Select(change => change.Name)];
        foreach (string topic in topics.Select(one => one.Name))
        {
            Outcome result = Outcome.Ok;
            try
            {
                await (isDryRun ? Task.CompletedTask : AlterAsync(topic));
            }
            catch (KafkaException error) when (topics.Count > 1)
            {
                result = new(error.Code, error.Message);
            }

            // A topic gets one line for all its changes. Report it under the first item that really changes, so that
            // it counts as unchanged only if nothing changes.
            report.AddFor(
                count ?? (object)(topic, Array.Find(keys, key => !report.Unchanged.Contains((topic, key))) ?? keys[0]),
                result, isDryRun ? $"topic {topic} could be altered" : $"altered topic {topic}",
                ("topic", topic), ("altered", !isDryRun && result.IsOk), ("configs", keys),
                ("partitions", count is { } number ? number : Cell.None));
        }

        return context.Finish(report);
    }

    /// <summary>Has the change of one topic validated, and returns its effects.</summary>
    private async Task<List<Effect>> PlanAsync(TopicView topic)
    {
        try
        {
            await GrowAsync(topic.Name, validateOnly: true);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.InvalidPartitions && count < topic.Partitions.Count)
        {
            throw new ToolException(error.Message, $"partitions cannot be removed; {Hints.CopyTopic}", error.Code);
        }

        ConfigResource resource = ConfigResource.Topic(topic.Name);
        return
        [
            .. count is null ? [] : TopicEffects.OfGrowth(topic.Name),
            .. changes is [] ? [] : await ConfigEdits.PlanAsync(context, admin, resource, changes, cancellation),
        ];
    }

    private async Task AlterAsync(string topic)
    {
        if (changes is not [])
        {
            await admin.Configs.AlterAsync(ConfigResource.Topic(topic), changes, validateOnly: false, cancellation);
        }

        await GrowAsync(topic, validateOnly: false);
    }

    private async Task GrowAsync(string topic, bool validateOnly)
    {
        if (count is { } grown)
        {
            (await admin.Topics.CreatePartitionsWithConsentAsync(
                [new NewPartitions(topic, grown)], validateOnly, cancellation))[topic].ThrowIfFailed();
        }
    }
}
