using KRaftSharp.Broker.Events;
using KRaftSharp.Cli.Activity;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Cli.Groups;

/// <summary>The last rebalances of groups, and the verdicts on those that have too many.</summary>
/// <param name="data">Null if the brokers keep no events.</param>
internal sealed class GroupRebalances(EventsData? data)
{
    private const int MaxShown = 5;

    private readonly ILookup<string?, NodeEvent> _byGroup =
        (data?.Events ?? []).Where(static one => one.Kind == EventKinds.Rebalance).ToLookup(static one => one.Group);

    /// <summary>Asks the brokers for the rebalances. If that fails, it warns, and the command continues without
    /// them.</summary>
    public static async Task<GroupRebalances> ReadAsync(
        ToolContext context, KafkaAdmin admin, string[] groups, CancellationToken cancellation)
    {
        ActivityQuery query = new(
            Group: groups is [var only] ? only : null, Kinds: [EventKinds.Group, EventKinds.Rebalance]);
        try
        {
            return new(await ActivityCalls.AskAsync(admin, query, ActivityJson.Default.EventsData, cancellation)
                .WaitAsync(context.DetailTimeout, cancellation));
        }
        catch (Exception error) when (error is KafkaException or TimeoutException)
        {
            context.Warn($"the last rebalances are unknown: {error.Message}");
            return new(null);
        }
    }

    public List<string> LinesOf(string group) =>
        [.. _byGroup[group].TakeLast(MaxShown).Select(static one => $"{Cell.Time(one.TimeMs).Text}  {one.Story()}")];

    public Page AddTo(Page page, string group)
    {
        if (data is null)
        {
            return page;
        }

        Report report = new("rebalanced", "duration ms", "waited for", "why") { Prose = LinesOf(group) };
        foreach (NodeEvent one in _byGroup[group].TakeLast(MaxShown))
        {
            Cell took = one switch
            {
                { DurationMs: { } ms } => Cell.Of(ms, $"{ms} ms"),
                { Cause: null } => "not finished",
                _ => Cell.None,
            };
            report.Add(Cell.Time(one.TimeMs), took, one.WaitedFor, one.Why);
        }

        page.Add("rebalances", report);
        return data.Verdicts.FirstOrDefault(verdict => verdict.Group == group) is { } found
            ? page.Note("verdict", $"{found.Text} {found.Remedy}")
            : page;
    }
}
