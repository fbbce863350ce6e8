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
        Confirmation confirmation = new();
        Command command = new("delete", "Delete topics and their records") { names, ifExists, confirmation.Yes };
        names.CompleteWith(Completions.Topics(options));
        return command.Run(options, async (context, admin, cancellation) =>
        {
            ChangeReport changes = await confirmation.ReviewAsync(
                context, await Deletions.OfTopicsAsync(context, admin, context.Required(names), cancellation),
                context.Required(names), isDryRun: false, cancellation);
            IReadOnlyList<TopicView>? all = null;
            foreach ((string name, Outcome result) in await admin.Topics.DeleteAsync(
                context.Required(names), cancellation))
            {
                if (result.Error == ErrorCode.UnknownTopicOrPartition && context.Value(ifExists))
                {
                    all ??= await admin.Topics.ListAsync(includeInternal: false, cancellation);
                    if (SimilarNames.Question(name, all.Select(topic => topic.Name).Except(context.Required(names)))
                        is [_, ..] question)
                    {
                        context.Warn($"warning: Nothing to delete: there is no topic '{name}'.{question}");
                    }

                    changes.Done($"there is no topic {name}", ("topic", name), ("deleted", false));
                }
                else if (result.Error == ErrorCode.UnknownTopicOrPartition)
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
                    changes.Add(result, $"deleted topic {name}", ("topic", name), ("deleted", result.IsOk));
                }
            }

            context.Finish(changes);
        });
    }
}
