using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Topics;

internal static class TopicsDeleteCommand
{
    private const string Protection = Quorum.Configs.TopicConfigs.DeletionProtection;

    public static Command Create(ClusterOptions options)
    {
        Argument<string[]> names = ListArgument.Required("topic", "Topic names");
        Option<bool> ifExists = new("--if-exists") { Description = "Succeed if the topic does not exist" };
        Option<bool> dryRun = new("--dry-run") { Description = "Count the records, and delete nothing" };
        Confirmation confirmation = new();
        Command command = new("delete", "Delete topics and their records")
        {
            names, ifExists, dryRun, confirmation.Yes,
        };
        names.CompleteWith(Completions.Topics(options));
        return command.Run(options, async (context, admin, cancellation) =>
        {
            string[] wanted = context.Required(names);
            bool isDryRun = context.Value(dryRun);
            ChangeReport changes = await confirmation.ReviewAsync(
                context, await Deletions.OfTopicsAsync(context, admin, wanted, isDryRun, cancellation), wanted,
                isDryRun, cancellation);
            IReadOnlyList<TopicView>? all = null;
            foreach ((string name, Outcome result) in isDryRun
                ? await new PlanChecks(admin, cancellation).TryDeletionsAsync(wanted)
                : await admin.Topics.DeleteAsync(wanted, cancellation))
            {
                if (TopicLookup.IsAbsent(result.Error) && context.Value(ifExists))
                {
                    all ??= await admin.Topics.ListAsync(includeInternal: false, cancellation);
                    if (TopicLookup.IsPattern(name))
                    {
                        context.Warn($"warning: there is no topic '{name}': {TopicLookup.PatternHint}");
                    }
                    else if (SimilarNames.Question(name, all.Select(topic => topic.Name).Except(wanted))
                        is [_, ..] question)
                    {
                        context.Warn($"warning: Nothing to delete: there is no topic '{name}'.{question}");
                    }

                    changes.Done($"there is no topic {name}", ("topic", name), ("deleted", false));
                }
                else if (TopicLookup.IsAbsent(result.Error))
                {
                    ToolException error = await TopicLookup.UnknownAsync(admin, name, cancellation);
                    changes.Fail(error.Error, error.Message, error.Hint, ("topic", name), ("deleted", false));
                }
                else if (result.Error == ErrorCode.PolicyViolation
                    && result.Text.Contains(Protection, StringComparison.Ordinal))
                {
                    changes.Fail(
                        result.Error, $"topic '{name}' is protected against deletion",
                        $"'kraftsharp topics alter {name} --delete-config {Protection}' ends the protection",
                        ("topic", name), ("deleted", false));
                }
                else
                {
                    changes.Add(
                        result, isDryRun ? $"topic {name} could be deleted" : $"deleted topic {name}", ("topic", name),
                        ("deleted", result.IsOk && !isDryRun));
                }
            }

            context.Finish(changes);
        });
    }
}
