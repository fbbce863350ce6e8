using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;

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
        NameArgument name = new("groups");
        Command command = new("list", "List groups with their members and lag") { name, states, types, endpoints.Urls };
        return command.Run(options, async (context, admin, cancellation) =>
        {
            NameFilter filter = name.Read(context);
            GroupListing[] groups = [.. (await admin.Groups.ListAvailableAsync(
                context.Value(states), context.Value(types), cancellation)).Where(group => filter.Matches(group.Id))];
            await using KafkaAdmin side = context.SideAdmin(context.DetailTimeout);

            // Measure no group during a controller outage, because the metadata then still names brokers that are gone.
            GroupListing[] measured = context.Outage.Current is null ? groups : [];
            Task<GroupProgress> watching = measured is []
                ? Task.FromResult(new GroupProgress())
                : GroupProgress.ReadAsync(context, endpoints, [], cancellation);
            var members = await MembersAsync(side, measured, cancellation);
            var lags = await GroupLags.TotalsAsync(side, measured, members, cancellation);
            context.Screen.Show(ReportOf(context.Screen, groups, members, lags, await watching));
            if (lags.Count(one => one.Value.UncountedPartitions > 0) is > 0 and int partial)
            {
                string verb = context.Screen.IsForPerson ? "includes the records of" : "leaves out";
                context.Warn($"the lag of {Amounts.Of(partial, "group")} {verb} partitions without a commit");
            }

            context.ReportGap(await admin.Groups.CheckCoordinatorsAsync(cancellation));
        });
    }

    private static Report ReportOf(
        Screen screen, GroupListing[] groups, Dictionary<string, IReadOnlyList<GroupMember>> members,
        Dictionary<string, GroupLag> lags, GroupProgress progress)
    {
        Report report = new(
            "group", "type", "state", "protocol", "coordinator", "members", "lag", "progress", "last commit")
        {
            Empty = "no groups were found",
            Expendable = ["type", "last commit", "state", "members"],
            Minor = ["protocol", "coordinator", .. progress.IsEmpty ? (string[])["progress", "last commit"] : []],
        };
        foreach (GroupListing group in groups)
        {
            GroupLag lag = lags.GetValueOrDefault(group.Id);
            report.Add(
                group.Id, group.Type.ToString().ToLowerInvariant(), GroupStates.Of(group.State), group.Protocol,
                group.CoordinatorId, Cell.Known(members.GetValueOrDefault(group.Id)?.Count ?? -1),
                GroupLags.CellOf(lag, screen), progress.StateOf(group.Id, lag), progress.LastCommitOf(group.Id));
        }

        return report;
    }

    private static async Task<Dictionary<string, IReadOnlyList<GroupMember>>> MembersAsync(
        KafkaAdmin admin, IEnumerable<GroupListing> groups, CancellationToken cancellation) =>
        (await Task.WhenAll(groups.GroupBy(group => group.Type, group => group.Id).Select(
            ids => admin.Groups.DescribeAsync(ids, ids.Key, cancellation))))
        .SelectMany(found => found).Where(one => one.Value.IsOk).DistinctBy(one => one.Key)
        .ToDictionary(one => one.Key, one => one.Value.Value.Members);
}
