using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Groups;

internal static class GroupsListCommand
{
    public static Command Create(ClusterOptions options)
    {
        Option<string[]> states = new("--state") { Description = "Filter by state; repeatable" };
        Option<GroupType[]> types = new("--type")
        {
            Description = "Filter by type: classic, consumer, share or streams; repeatable",
        };
        AdminEndpoints endpoints = new();
        Command command = new("list", "List groups with their members and lag") { states, types, endpoints.Urls };
        return command.Run(options, async (context, admin, cancellation) =>
        {
            IReadOnlyList<GroupListing> groups = await admin.Groups.ListAvailableAsync(
                context.Value(states), context.Value(types), cancellation);
            await using KafkaAdmin side = context.SideAdmin(context.DetailTimeout);

            // In an outage, the metadata still names brokers that are gone.
            IReadOnlyList<GroupListing> measured = context.Outage.Current is null ? groups : [];
            Task<Dictionary<string, int>> counting = CountMembersAsync(side, measured, cancellation);
            Task<Dictionary<string, long>> summing = GroupLags.TotalsAsync(side, measured, cancellation);
            GroupProgress progress =
                measured.Count > 0 ? await GroupProgress.ReadAsync(context, endpoints, [], cancellation) : new();
            context.Screen.Show(ReportOf(groups, await counting, await summing, progress));
            context.ReportGap(await admin.Groups.CheckCoordinatorsAsync(cancellation));
        });
    }

    private static Report ReportOf(
        IEnumerable<GroupListing> groups, Dictionary<string, int> members, Dictionary<string, long> lags,
        GroupProgress progress)
    {
        Report report = new(
            "group", "type", "state", "protocol", "coordinator", "members", "lag", "progress", "last commit")
        {
            Empty = "there are no groups",
            Minor = ["protocol", "coordinator", .. progress.IsEmpty ? (string[])["progress", "last commit"] : []],
        };
        foreach (GroupListing group in groups)
        {
            long lag = lags.GetValueOrDefault(group.Id, -1);
            report.Add(
                group.Id, group.Type.ToString().ToLowerInvariant(), GroupStates.Of(group.State), group.Protocol,
                group.CoordinatorId, Cell.Known(members.GetValueOrDefault(group.Id, -1)),
                Cell.Known(lag).As(lag > 0 ? Tone.Warning : Tone.Plain), progress.StateOf(group.Id),
                progress.LastCommitOf(group.Id));
        }

        return report;
    }

    private static async Task<Dictionary<string, int>> CountMembersAsync(
        KafkaAdmin admin, IEnumerable<GroupListing> groups, CancellationToken cancellation) =>
        (await Task.WhenAll(groups.GroupBy(group => group.Type, group => group.Id).Select(
            ids => admin.Groups.DescribeAsync(ids, ids.Key, cancellation))))
        .SelectMany(found => found).Where(one => one.Value.IsOk).DistinctBy(one => one.Key)
        .ToDictionary(one => one.Key, one => one.Value.Value.Members.Count);
}
