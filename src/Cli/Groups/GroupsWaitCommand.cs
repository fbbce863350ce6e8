using System.CommandLine;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Operations;
using KRaftSharp.Server.Waiting;

namespace KRaftSharp.Cli.Groups;

/// <summary><c>groups wait</c>: returns when a group has caught up, or has its members.</summary>
internal static class GroupsWaitCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string> id = new("group") { Description = "Group id" };
        Option<int?> assigned = new("--assigned")
        {
            Description = "Wait instead until this many members have joined and are assigned",
            HelpName = "members",
        };
        Option<string[]> topics = new("--topic")
        {
            Description = "A topic to catch up on; repeatable (default: those that the group reads and you may see)",
        };
        Option<int> limit = WaitOption.Create();
        Command command = new("wait", "Wait until a group has committed every record") { id, assigned, topics, limit };
        id.CompleteWith(Completions.Groups(options));
        command.Run(options, async (context, cancellation) =>
        {
            GroupWait wait = new(context.Required(id), context.Value(assigned), context.Value(topics) ?? []);
            Usage.RejectIf(wait.Members < 1, "--assigned must be 1 or more");
            Usage.RejectIf(wait is { Members: not null, Topics.Count: > 0 }, "--topic has no effect with --assigned");
            await using KafkaAdmin admin = context.Admin();
            ClientGroupSource source = SourceOf(context, admin);
            int limitMs = WaitOption.Read(context, limit);
            if (!await WaitOption.RunAsync(
                limitMs, token => wait.RunAsync(source, TimeProvider.System, token), cancellation))
            {
                await ExplainAsync(context, admin, wait, limitMs, cancellation);
                return CommandErrors.Failed;
            }

            if (wait.Retries is { Standing: null, Note: { } leftOut })
            {
                context.Warn(leftOut);
            }

            int members = wait.Last!.Members.Count;
            string state = wait.Members is null ? "has caught up" : $"has {Amounts.Of(members, "member")}";
            return context.Done($"group {wait.Group} {state}", ("group", wait.Group), ("members", members));
        });
        return command;
    }

    public static ClientGroupSource SourceOf(ToolContext context, KafkaAdmin admin) =>
        new(admin, () => NewConsumer(context));

    private static KafkaConsumer NewConsumer(ToolContext context) => KafkaConsumer.Create(
        context.Config(warns: false).Build(ConsumerOptions.FromProperties) with
        {
            GroupId = null,
            IsolationLevel = IsolationLevel.ReadCommitted,
            OffsetReset = Client.Consumer.OffsetReset.Earliest,
        });

    private static async Task ExplainAsync(
        ToolContext context, KafkaAdmin admin, GroupWait wait, int limitMs, CancellationToken cancellation)
    {
        context.Warn($"timed out after {limitMs} ms waiting for {wait}");
        IEnumerable<string> lines = wait.Last is not null
            ? [.. wait.Lines(), .. (await GroupRebalances.ReadAsync(context, admin, [wait.Group], cancellation))
                .LinesOf(wait.Group).Select(line => $"  {line}")]
            : [$"the cluster at {context.Servers} has not described the group in that time"];
        foreach (string line in lines.SelectMany(context.Screen.Wrap))
        {
            await context.Configuration.Error.WriteLineAsync(line, CancellationToken.None);
        }
    }
}
