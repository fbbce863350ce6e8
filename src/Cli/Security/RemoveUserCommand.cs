using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Security;

/// <summary><c>users remove</c>: runs a <see cref="UserRemoval"/>.</summary>
internal static class RemoveUserCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string> name = new("user") { Description = "User name, without User:" };
        Option<bool> dryRun = new("--dry-run") { Description = "Show what would end, and change nothing" };
        Command remove = new(
            "remove", "Lock a user out: end its credentials, tokens, connections and console sessions. "
            + "Exits with 1 if a part remains")
        {
            name, dryRun,
        };
        return remove.Run(options, async (context, cancellation) =>
        {
            string user = context.Required(name);
            await using KafkaAdmin admin = context.Admin();
            UserRemoval removal = new(new AdminUserCluster(admin, cancellation), user);
            RemovedUser result = await removal.RunAsync(context.Value(dryRun));
            Print(context, user, result);
            if (result is { Mechanisms: [], Tokens: [], Connections: 0, Sessions: 0, Failures: [] }
                && await ChangeFacts.TryAsync(admin.Users.DescribeAsync(null, cancellation)) is { } users)
            {
                Confirmation.Tell(context, Effect.Notice(
                    $"Nothing to remove for user '{user}'.{SimilarNames.Question(user, users.Keys)}"));
            }

            if (context.Value(dryRun) && result.Failures.Count == 0)
            {
                await new PlanChecks(admin, cancellation).RequireAlterClusterAsync();
            }

            return result.Failures.Count == 0 ? 0 : CommandErrors.Failed;
        });
    }

    private static void Print(ToolContext context, string user, RemovedUser result)
    {
        if (context.Screen.IsJson || context.Screen.IsTsv)
        {
            context.Screen.Show(new Page("user", user)
                .Fact("mechanisms", result.Mechanisms.ToArray()).Fact("tokens", result.Tokens.ToArray())
                .Fact("connections", result.Connections).Fact("sessions", result.Sessions)
                .Fact("failures", result.Failures.ToArray()).Fact("notes", result.Notes.ToArray()));
        }

        context.Screen.PrintNote(result.Summary);
        foreach (string note in result.Notes)
        {
            context.Screen.PrintNote(note);
        }

        foreach (string failure in result.Failures)
        {
            CommandErrors.PrintError(context, failure, ErrorCode.None, null);
        }
    }
}
