using KRaftSharp.Broker.Events;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Activity;

/// <summary>Finds the groups that rebalance again and again, and names the usual remedy for the cause.</summary>
internal static class RebalanceVerdicts
{
    public const int WindowMinutes = 15;

    private const int MinRebalances = 4;
    private const int MinOfACause = 3;

    public static long WindowStartMs(long nowMs) => nowMs - (WindowMinutes * 60_000L);

    /// <summary>Returns the number of rebalances in some events. One event can stand for several rebalances.</summary>
    public static int Count(IEnumerable<NodeEvent> events) =>
        events.Where(static one => one is { Kind: EventKinds.Rebalance, Cause: not null }).Sum(static one => one.Count);

    public static List<GroupVerdict> Of(IEnumerable<NodeEvent> events, long nowMs) =>
    [
        .. from one in events
           where one.TimeMs >= WindowStartMs(nowMs) && one is { Group: not null, Cause: not null }
           group one by one.Group! into story
           select Judge(story.Key, [.. story]) into verdict
           where verdict is not null
           select verdict,
    ];

    private static GroupVerdict? Judge(string group, List<NodeEvent> story)
    {
        int rebalances = Count(story);

        // A joining member is not counted as a cause. Members join whenever an application starts, and they join again
        // after each removal, whatever caused that.
        (string? cause, int times) = story.Where(static one => one.Cause != GroupCauses.Joined)
            .GroupBy(static one => one.Cause!).Select(same => (same.Key, Times: TimesOf(same, rebalances)))
            .OrderByDescending(static one => one.Times).FirstOrDefault();

        // If a group's rebalances never complete, it has no rebalance events. Count how often the cause occurred
        // instead.
        int count = rebalances == 0 ? times : rebalances;
        if (cause is null || times < MinOfACause || count < MinRebalances)
        {
            return null;
        }

        (string because, string remedy) = Explain(cause);
        return new GroupVerdict(
            group, cause, $"It has rebalanced {count} times in {WindowMinutes} minutes, mostly because {because}.",
            remedy);
    }

    // With a cooperative assignor, a member asks for a second round after each rebalance that had another cause. Those
    // requests are normal, so subtract one for each such rebalance.
    private static int TimesOf(IGrouping<string, NodeEvent> same, int rebalances) => same.Key == GroupCauses.Requested
        ? (2 * Count(same)) - rebalances
        : Math.Max(Count(same), same.Where(static one => one.Kind == EventKinds.Group).Sum(static one => one.Count));

    private static (string Because, string Remedy) Explain(string cause) => cause switch
    {
        GroupCauses.SessionTimeout => ("members stop sending heartbeats",
            "Look for crashes, kills, long pauses or a bad network at the members. "
            + "For pauses, raise their session timeout."),
        GroupCauses.PollTimeout or GroupCauses.RebalanceTimeout => ("members take too long between two polls",
            "Raise max.poll.interval.ms, or lower max.poll.records."),
        GroupCauses.Left => ("members leave and join again",
            "If they restart, give each a group.instance.id. A member also leaves when it does not poll in time: then "
            + "raise max.poll.interval.ms."),
        GroupCauses.Subscription => ("members change their subscriptions", "Subscribe once, to the same topics."),
        GroupCauses.Requested or GroupCauses.Topics => ("its topics change, or members ask for it",
            "Check whether the subscribed topics are created and deleted often, and who calls enforceRebalance."),
        _ => ("the coordinator cannot keep the assignment", "Run 'kraftsharp cluster health'."),
    };
}
