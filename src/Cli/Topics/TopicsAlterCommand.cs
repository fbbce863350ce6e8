using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Effects;

namespace KRaftSharp.Cli.Topics;

internal static class TopicsAlterCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string> name = new("topic") { Description = "Topic name" };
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
        Command command = new("alter", "Change a topic's settings or number of partitions")
        {
            name, partitions, configs, deleted, dryRun, confirmation.Yes,
        };
        name.CompleteWith(Completions.Topics(options));
        return command.Run(options, async (context, cancellation) =>
        {
            string topic = context.Required(name);
            bool checkOnly = context.Value(dryRun);
            ConfigChange[] changes =
            [
                .. ConfigEdits.Parse(context.Value(configs)),
                .. (context.Value(deleted) ?? []).Select(ConfigChange.Delete),
            ];
            int? count = context.Value(partitions);
            Usage.RejectIf(
                changes.Length == 0 && count is null,
                "nothing to change: give --partitions, --config or --delete-config");
            await using KafkaAdmin admin = context.Admin();
            await TopicLookup.FindAsync(admin, [topic], cancellation);
            await GrowAsync(validateOnly: true); // so that a wrong number leaves the configs as they are
            ConfigResource resource = ConfigResource.Topic(topic);
            List<Effect> effects =
            [
                .. count is null ? [] : TopicEffects.OfGrowth(topic),
                .. changes is [] ? [] : await ConfigEdits.PlanAsync(context, admin, resource, changes, cancellation),
            ];
            ChangeReport report = await confirmation.ReviewAsync(context, effects, [topic], checkOnly, cancellation);
            if (!checkOnly)
            {
                await (changes is [] ? Task.CompletedTask : admin.Configs.AlterAsync(
                    resource, changes, validateOnly: false, cancellation));
                await GrowAsync(validateOnly: false);
            }

            // The command prints one line for all its changes. Report it under the first item that really changes, so
            // that it counts as unchanged only if nothing changes.
            string[] keys = [.. changes.Select(change => change.Name)];
            report.AddFor(
                count ?? (object)(keys.FirstOrDefault(key => !report.Unchanged.Contains(key)) ?? keys[0]), Outcome.Ok,
                checkOnly ? $"topic {topic} could be altered" : $"altered topic {topic}",
                ("topic", topic), ("altered", !checkOnly), ("configs", keys),
                ("partitions", count is { } number ? number : Cell.None));
            return context.Finish(report);

            async Task GrowAsync(bool validateOnly)
            {
                if (count is { } grown)
                {
                    (await admin.Topics.CreatePartitionsWithConsentAsync(
                        [new NewPartitions(topic, grown)], validateOnly, cancellation))[topic].ThrowIfFailed();
                }
            }
        });
    }
}
