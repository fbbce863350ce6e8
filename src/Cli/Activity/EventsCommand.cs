using System.CommandLine;
using System.Text.Json;
using KRaftSharp.Broker.Events;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Cli.Activity;

/// <summary><c>events</c>: what has happened on all nodes, why, and who did it.</summary>
internal sealed class EventsCommand
{
    private const int DefaultLimit = 100;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private static readonly string[] Columns =
        ["time", "node", "kind", "subject", "what", "why", "count", "client", "user", "host"];

    private readonly ActivityFilters _filters = new();
    private readonly Option<bool> _follow = new("--follow", "-f") { Description = "Go on with new events" };

    private readonly Option<string[]> _kinds = new("--kind")
    {
        Description = $"Only this kind: {string.Join(", ", EventKinds.All)}; can be repeated. The steps of a balance "
            + "need this option, --topic or --client",
        HelpName = "kind",
    };

    private readonly Option<int?> _limit = new("--limit")
    {
        Description = $"The newest events to show; 0 for all (default: {DefaultLimit}, or all with --since)",
    };

    public static Command Create(ClusterOptions options)
    {
        EventsCommand events = new();
        events._kinds.AcceptOnlyFromAmong([.. EventKinds.All]);
        Command command = new("events", "Show what has happened in the cluster, why, and who did it")
        {
            events._kinds, events._limit, events._follow,
        };
        return events._filters.AddTo(command, options).Run(options, events.RunAsync);
    }

    private async Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        ActivityQuery query = _filters.QueryOf(context);
        query = query with
        {
            Kinds = context.Value(_kinds),
            Limit = context.Value(_limit) ?? (query.SinceMs > 0 ? 0 : DefaultLimit),
        };
        if (query.Limit < 0)
        {
            throw new ToolException("--limit must not be negative", "0 shows all events");
        }

        await using KafkaAdmin admin = context.Admin();
        bool follows = context.Value(_follow);

        // With --follow, fetch all events and apply the limit here. Otherwise the next poll could return the events
        // that the limit has left out as new ones.
        EventsData data = await AskAsync(admin, follows ? query with { Limit = 0 } : query, cancellation);
        NodeEvent[] shown = [.. data.Events.TakeLast(query.Limit > 0 ? query.Limit : int.MaxValue)];
        if (context.Screen.IsJson && !follows)
        {
            context.Screen.Show(JsonSerializer.SerializeToElement(shown, ActivityJson.Default.NodeEventArray));
        }
        else
        {
            Print(context, shown, hasHeader: true);
        }

        Remark(context, query, data, shown.Length);
        if (follows)
        {
            await FollowAsync(context, admin, query with { Limit = 0 }, data, cancellation);
        }

        return 0;
    }

    private static async Task<EventsData> AskAsync(
        KafkaAdmin admin, ActivityQuery query, CancellationToken cancellation) =>
        await ActivityCalls.AskAsync(admin, query, ActivityJson.Default.EventsData, cancellation)
        ?? throw ActivityCalls.Unsupported("events");

    private static void Remark(ToolContext context, ActivityQuery query, EventsData data, int shown)
    {
        ActivityCalls.ReportMissing(context, data.Nodes, "events");
        if (data.Omitted > 0 || shown < data.Events.Count)
        {
            context.Warn("older events are left out; --limit 0 shows all");
        }

        if (data.Nodes.MaxBy(static one => one.SinceMs) is { SinceMs: { } sinceMs } youngest && sinceMs > query.SinceMs)
        {
            context.Warn($"{(shown == 0 ? "no such event is known; " : "")}node {youngest.Node} remembers all events "
                + $"only since {Cell.Time(sinceMs).Text}, and its server log has the earlier ones");
        }

        foreach (GroupVerdict verdict in query.Group is null ? [] : data.Verdicts)
        {
            context.Warn($"{verdict.Text} {verdict.Remedy}");
        }
    }

    private static async Task FollowAsync(
        ToolContext context, KafkaAdmin admin, ActivityQuery query, EventsData last, CancellationToken cancellation)
    {
        Dictionary<int, long> cursors = [];
        try
        {
            while (true)
            {
                foreach (NodeEvent one in last.Events)
                {
                    cursors[one.Node] = Math.Max(cursors.GetValueOrDefault(one.Node), one.Id);
                }

                await Task.Delay(PollInterval, cancellation);
                query = query with { After = [.. cursors.Select(static one => new NodeCursor(one.Key, one.Value))] };
                EventsData next = await AskAsync(admin, query, cancellation);
                Print(context, next.Events, hasHeader: false);
                ActivityCalls.ReportMissing(context, next.Nodes.Except(last.Nodes), "events");
                last = next;
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // Ctrl+C is the normal way to end --follow.
        }
    }

    private static void Print(ToolContext context, IEnumerable<NodeEvent> events, bool hasHeader)
    {
        TextWriter output = context.Configuration.Output;
        if (hasHeader && context.Screen.IsTsv)
        {
            output.WriteLine(string.Join('\t', Columns));
        }

        foreach (NodeEvent one in context.Screen.IsForPerson ? WithoutRepeatedCauses(events) : events)
        {
            output.WriteLine(context.Screen switch
            {
                { IsJson: true } => JsonSerializer.Serialize(one, ActivityJson.Default.NodeEvent),
                { IsTsv: true } => string.Join('\t', CellsOf(one).Select(static cell => cell.Text)),
                _ => string.Join(output.NewLine, context.Screen.Wrap($"{Cell.Time(one.TimeMs).Text}  {one.Line()}")),
            });
        }

        output.Flush();
    }

    /// <summary>Leaves out the join or leave of a member if the group's next event is the rebalance that names it as
    /// its cause.</summary>
    internal static IEnumerable<NodeEvent> WithoutRepeatedCauses(IEnumerable<NodeEvent> events)
    {
        NodeEvent[] all = [.. events];
        HashSet<NodeEvent> repeated =
        [
            .. all.GroupBy(one => one.Group).SelectMany(same => same.Zip(same.Skip(1)))
                .Where(pair => pair is ({ Kind: EventKinds.Group, Count: 1 }, { Kind: EventKinds.Rebalance })
                    && pair.Second.Why == pair.First.What && pair.Second.Host == pair.First.Host)
                .Select(pair => pair.First),
        ];
        return all.Where(one => !repeated.Contains(one));
    }

    private static Cell[] CellsOf(NodeEvent one) =>
    [
        Cell.Time(one.TimeMs), one.Node, one.Kind, one.Subject, one.What, one.Why, one.Count, one.Client, one.User,
        one.Host,
    ];
}
