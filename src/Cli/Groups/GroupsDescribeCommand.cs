using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Waiting;

namespace KRaftSharp.Cli.Groups;

/// <summary><c>groups describe</c>: state, members and the lag of every partition.</summary>
internal static class GroupsDescribeCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string[]> ids = new("group")
        {
            Description = "Group ids (default: all groups)",
            Arity = ArgumentArity.ZeroOrMore,
        };
        AdminEndpoints endpoints = new();
        Command command = new("describe", "Show the members, lag and last rebalances of groups")
        {
            ids, endpoints.Urls,
        };
        ids.CompleteWith(Completions.Groups(options));
        command.Run(options, async (context, cancellation) =>
        {
            await using KafkaAdmin admin = context.Admin();
            string[] wanted = context.Value(ids) is { Length: > 0 } given
                ? given
                : [.. (await admin.Groups.ListAvailableAsync(cancellation: cancellation)).Select(group => group.Id)];
            IReadOnlyDictionary<string, Outcome<GroupDescription>> found = await admin.Groups.DescribeAsync(
                wanted, cancellation);
            GroupProgress progress = context.Outage.Current is null && found.Values.Any(result => result.IsOk)
                ? await GroupProgress.ReadAsync(context, endpoints, wanted, cancellation)
                : new();
            GroupRebalances rebalances = found.Values.Any(result => result.IsOk)
                ? await GroupRebalances.ReadAsync(context, admin, wanted, cancellation)
                : new(null);
            List<Page> pages = [];
            List<string> caveats = [];
            foreach (string id in wanted.Distinct())
            {
                Outcome<GroupDescription> result = found[id];
                if (result.Error == ErrorCode.GroupIdNotFound && wanted.Length == 1)
                {
                    throw await UnknownAsync(admin, id, cancellation);
                }

                if (!result.IsOk)
                {
                    context.Skip($"group '{id}'", result);
                    continue;
                }

                PartitionLag[] rows = await new LagCall(admin.Calls, cancellation).OfAsync(result.Value);
                GroupLag total = GroupLag.Sum(rows.Select(GroupLag.Of));
                caveats.AddRange(CaveatsOf(result.Value, rows, total, context.Screen).Select(text => $"{id}: {text}"));
                Page page = Describe(result.Value, rows, GroupLags.CellOf(total, context.Screen), context.Screen);
                rebalances.AddTo(page, id);
                pages.Add(progress.IsEmpty ? page : page.Fact("progress", progress.StateOf(id, total))
                    .Fact("last commit", progress.LastCommitOf(id)).Fact("oldest unread", progress.OldestUnreadOf(id)));
                if (await RetriesAsync(context, admin, result.Value, rows, cancellation) is { } retries)
                {
                    page.Fact("waiting for a retry", Cell.Known(retries.Waiting ?? -1));
                    caveats.AddRange(retries.Note is null ? [] : [$"{id}: {retries.Note}"]);
                }
            }

            context.Screen.Show(pages);
            Action<string> tell = context.Screen.IsForPerson ? context.Screen.PrintNote : context.Warn;
            caveats.SelectMany(context.Screen.Wrap).ToList().ForEach(tell);
            if (context.Value(ids) is not { Length: > 0 })
            {
                context.ReportGap(await admin.Groups.CheckCoordinatorsAsync(cancellation));
            }

            return 0;
        });
        return command;
    }

    private static IEnumerable<string> CaveatsOf(
        GroupDescription group, PartitionLag[] rows, GroupLag total, Screen screen)
    {
        bool isShare = group.Type == GroupType.Share;
        if ((screen.IsForPerson ? total.Note(isShare) : total.Caveat(isShare)) is { } caveat)
        {
            yield return caveat;
        }

        if (screen.IsForPerson && isShare && rows.Any(row => row.LogEndOffset - row.Committed > row.Lag))
        {
            yield return "The lag leaves out the records after the start offset that are done.";
        }
    }

    private static async Task<QueueRetries?> RetriesAsync(
        ToolContext context, KafkaAdmin admin, GroupDescription group, PartitionLag[] rows,
        CancellationToken cancellation)
    {
        IEnumerable<string> topics = rows.Select(row => row.Partition.Topic);
        ClientGroupSource source = GroupsWaitCommand.SourceOf(context, admin);
        return group.Type == GroupType.Share
            ? await QueueRetries.TryReadAsync(source, group.Id, topics, cancellation)
            : null;
    }

    private static Page Describe(GroupDescription group, PartitionLag[] rows, Cell total, Screen screen)
    {
        bool isForPerson = screen.IsForPerson;
        Dictionary<string, string> clients = ClientNames(group);

        // In JSON, the groups of all types have the same fields.
        string position = !screen.IsJson && group.Type == GroupType.Share ? "start offset" : "committed";
        Report offsets = new("topic", "partition", position, "log end", "lag", isForPerson ? "client" : "member")
        {
            Heading = ["topic"],
        };
        foreach (PartitionLag row in rows.Where(row => row.IsListed || (isForPerson && row.Lag != 0)))
        {
            Cell lag = row.HasCommit || isForPerson ? GroupLags.CellOf(GroupLag.Of(row), screen) : Cell.None;
            offsets.Add(
                row.Partition.Topic, row.Partition.Partition, Cell.Known(row.Committed ?? -1),
                Cell.Known(row.LogEndOffset ?? -1), lag.As(GroupLag.Of(row).IsCaughtUp() ? Tone.Good : Tone.Warning),
                isForPerson && row.Member is { } owner ? clients[owner] : row.Member);
        }

        Report members = new("member", "client", "host", "instance", "epoch", "partitions")
        {
            Title = "members",
            Minor =
            [
                .. group.Type == GroupType.Classic ? (string[])["epoch"] : [],
                .. group.Members.All(member => member.InstanceId is null) ? (string[])["instance"] : [],
            ],
        };
        foreach (GroupMember member in group.Members.OrderBy(member => member.Id, StringComparer.Ordinal))
        {
            members.Add(
                member.Id, isForPerson && member.InstanceId is null ? clients[member.Id] : member.ClientId,
                member.Host.TrimStart('/'), member.InstanceId, Cell.Known(member.Epoch),
                (string[])[.. member.Assignment.GroupBy(partition => partition.Topic).Select(
                    topic => $"{topic.Key}:{string.Join(',', topic.Select(one => one.Partition).Order())}")]);
        }

        Page page = new("group", group.Id)
        {
            Optional = ["assignor", "epoch", "progress", "last commit", "oldest unread"],
            Verdict = "progress",
        };
        page.Fact("type", group.Type.ToString().ToLowerInvariant());
        if (GroupPurposes.Of(group.Protocol) is { } purpose)
        {
            page.Fact("protocol", Cell.Of(group.Protocol, $"{group.Protocol} ({purpose})"));
            total = rows is [] ? Cell.None : total;
        }

        return page
            .Fact("state", GroupStates.Of(group.State))
            .Fact("assignor", group.Assignor)
            .Fact("epoch", Cell.Known(group.Epoch))
            .Fact("members", group.Members.Count)
            .Fact("lag", total)
            .Add("offsets", offsets)
            .Add("memberStates", members);
    }

    /// <summary>Maps each <see cref="PartitionLag.Member"/> to its instance id, or else its client id. Members that
    /// share a client id, as those with a library's default do, are numbered.</summary>
    private static Dictionary<string, string> ClientNames(GroupDescription group) => group.Members
        .DistinctBy(member => member.InstanceId ?? member.Id).OrderBy(member => member.Id, StringComparer.Ordinal)
        .GroupBy(member => member.InstanceId ?? member.ClientId, member => member.InstanceId ?? member.Id)
        .SelectMany(same => same.Select(
            (id, i) => (id, same.Count() > 1 || same.Key is "" ? $"{same.Key}#{i + 1}" : same.Key)))
        .ToDictionary();

    private static async Task<ToolException> UnknownAsync(KafkaAdmin admin, string id, CancellationToken cancellation)
    {
        IReadOnlyList<GroupListing> all = await admin.Groups.ListAvailableAsync(cancellation: cancellation);
        return new ToolException(
            $"group '{id}' does not exist",
            Hints.Suggest(id, all.Select(group => group.Id)) ?? "'kraftsharp groups list' shows the existing groups",
            ErrorCode.GroupIdNotFound);
    }
}
