using System.CommandLine;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Server.Copying;
using KRaftSharp.Server.Mirroring.Commands;
using KRaftSharp.Server.Mirroring.Source;

namespace KRaftSharp.Cli.Mirrors;

/// <summary><c>mirror</c>: creates, switches and deletes mirrors. A broker does the work.</summary>
internal static class MirrorCommands
{
    public static Command Create(ClusterOptions options) =>
        options.AddTo(new("mirror", "Copy another Kafka cluster into this one, with the same offsets")
        {
            NewMirror(options),
            MirrorAlterCommand.Create(options),
            MirrorStatusCommand.Create(options),
            Switch(options, MirrorAction.Promote, new("promote", "Copy the last records and group offsets, then make "
                + "the topics writable. Stop the source's producers first")),
            Switch(options, MirrorAction.Failover, new("failover", "Make the topics writable without the source. "
                + "Aborts open transactions")),
            Delete(options),
        });

    private static Argument<string> NameArgument() => new("name") { Description = "The name of the mirror" };

    private static Option<string?> TopicsOption() => new("--topics")
    {
        Description = "A regular expression that matches whole topic names. Default: all topics",
        HelpName = "regex",
    };

    private static Option<bool> DryRunOption() =>
        new("--dry-run") { Description = "Show the plan, and change nothing" };

    private static Command NewMirror(ClusterOptions options)
    {
        (Argument<string> name, Option<string?> topics) = (NameArgument(), TopicsOption());
        Option<string> source = new("--source")
        {
            Description = "Brokers of the source as comma-separated host:port, as this cluster's nodes reach them",
            HelpName = "servers",
            Required = true,
        };
        Option<FileInfo?> file = new("--source-config")
        {
            Description = "Client properties for the source. The file and its stores are read only now",
            HelpName = "file",
        };
        Option<bool> acls = new("--acls") { Description = "Copy ACLs too, except those of the cluster resource" };
        Option<bool> dryRun = DryRunOption();
        Command command = new("create", "Log in to a source, and start to copy its topics and group offsets")
        {
            name, source, file, topics, acls, dryRun,
        };
        return command.Run(options, async (context, cancellation) =>
        {
            MirrorCommand create = new(MirrorAction.Create, context.Required(name))
            {
                Source = context.Value(source),
                Login = context.Value(file) is { } path ? ReadLogin(context, path.FullName) : null,
                Topics = context.Value(topics),
                CopiesAcls = context.Value(acls),
                IsDryRun = context.Value(dryRun),
            };
            ChangedMirror change = await ChangeAsync(context, create, cancellation);
            return Print(context, change, create.IsDryRun
                ? $"nothing was changed: mirror {change.Mirror} would have {Count(change)}"
                : $"created mirror {change.Mirror} with {Count(change)}; "
                    + $"'kraftsharp mirror status {change.Mirror} --watch' shows the progress");
        });
    }

    private static Command Switch(ClusterOptions options, MirrorAction action, Command command)
    {
        (Argument<string> name, Option<string?> topics) = (NameArgument(), TopicsOption());
        Option<bool> dryRun = DryRunOption();
        Option<bool> loss = new("--accept-loss") { Description = "Promote although the plan names something as lost" };
        command.Add(name);
        command.Add(topics);
        command.Add(dryRun);
        if (action == MirrorAction.Promote)
        {
            command.Add(loss);
        }

        return command.Run(options, async (context, cancellation) =>
        {
            await using MirrorCalls calls = new(context);
            MirrorCommand request = new(action, context.Required(name))
            {
                Topics = context.Value(topics),
                IsDryRun = context.Value(dryRun),
                AcceptsLoss = action == MirrorAction.Promote && context.Value(loss),
            };
            MirrorResult result = await calls.RunAsync(request, cancellation);
            ChangedMirror change = result.Change!;
            if (result.Error == ErrorCode.PolicyViolation)
            {
                Print(context, change, "nothing was changed");
                throw new ToolException(result.Message ?? "", "follow its remedy, or add --accept-loss");
            }

            string names = change.Topics.Count > 0 ? $": {string.Join(", ", change.Topics)}" : "";
            string verb = request.IsDryRun ? "would make" : "made";
            Print(context, change, $"mirror {change.Mirror}: {verb} {Count(change)} writable{names}");
            return result.Message is { } error
                ? throw new ToolException(error, "the command is safe to repeat, and then finishes the failover")
                : 0;
        });
    }

    private static Command Delete(ClusterOptions options)
    {
        Argument<string> name = NameArgument();
        Command command = new("delete", "Forget a mirror whose topics are writable. The topics stay") { name };
        return command.Run(options, async (context, cancellation) =>
        {
            ChangedMirror change =
                await ChangeAsync(context, new(MirrorAction.Delete, context.Required(name)), cancellation);
            return Print(context, change, $"deleted mirror {change.Mirror}, and kept {Count(change)}");
        });
    }

    public static SourceLogin ReadLogin(ToolContext context, string path)
    {
        try
        {
            return SourceLogin.Read(PropertyFile.Parse(TextFile.Read(path)), context.Warn);
        }
        catch (ConfigProviderException error)
        {
            throw new ToolException(error.Message, "check the config.providers of --source-config");
        }
    }

    private static async Task<ChangedMirror> ChangeAsync(
        ToolContext context, MirrorCommand command, CancellationToken cancellation)
    {
        await using MirrorCalls calls = new(context);
        return (await calls.RunAsync(command, cancellation)).Change!;
    }

    private static string Count(ChangedMirror change) =>
        change.Topics.Count == 1 ? "1 topic" : $"{change.Topics.Count} topics";

    public static int Print(ToolContext context, ChangedMirror change, string sentence)
    {
        List<PlanItem> plan = change.Plan ?? [];
        PlanText.Lines(plan.Where(item => item.Result == PlanResults.Copied)).ForEach(context.Screen.PrintNote);
        change.Warnings.ForEach(warning => context.Warn($"warning: {warning}"));
        if (context.Screen.IsJson || context.Screen.IsTsv)
        {
            Report aborted = new Report("topic", "partition", "producer id", "first offset").AddRange(
                change.Aborted.Select(Cell[] (one) => [one.Topic, one.Partition, one.ProducerId, one.FirstOffset]));
            Page page = new Page("mirror", change.Mirror)
                .Add("topics", new Report("topic").AddRange(change.Topics.Select(Cell[] (topic) => [topic])))
                .Add("aborted", aborted);
            context.Screen.Show(context.Screen.IsJson ? page.Add("plan", PlanOutput.ReportOf(plan)) : page);
            return 0;
        }

        change.Aborted.ForEach(one => context.Screen.PrintNote($"aborted the transaction of producer {one.ProducerId} "
            + $"in {one.Topic}-{one.Partition}, open since offset {one.FirstOffset}"));
        context.Screen.PrintNote(sentence);
        return 0;
    }
}
