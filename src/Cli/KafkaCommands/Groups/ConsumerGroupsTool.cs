using KRaftSharp.Broker.Groups.Consumer;
using KRaftSharp.Cli.Groups;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-consumer-groups</c>.</summary>
internal sealed class ConsumerGroupsTool() : GroupCommand("consumer")
{
    public override string Syntax => $"""
        This tool helps to list, describe and delete consumer groups, and to reset their offsets.
        {GroupSyntax}
        --to-offset OFFSET  Reset to an offset
        --to-current  Reset to the committed offset
        --shift-by N  Move the committed offset; N can be negative
        --by-duration DURATION  Reset to an age, such as PT15M
        --from-file FILE  Reset to the offsets of a CSV file
        --export  Print the new offsets as CSV
        --type [TYPES]  With --list: show the type, and only classic or consumer groups
        --validate-regex REGEX  Check the RE2 syntax of a subscription
        """;

    protected override bool IsOwn(GroupListing group) => group.Protocol is "consumer" or "";

    protected override Task RunAsync()
    {
        if (Args["validate-regex"] is not { } regex)
        {
            return base.RunAsync();
        }

        Args.Action("list", "describe", "delete", "reset-offsets", "delete-offsets", "validate-regex");
        Print($"The regular expression `{regex}` is "
            + (Re2Syntax.Translate(regex, out string? error) is null ? $"invalid: {error!.Split(": ")[0]}."
                : "valid."));
        return Task.CompletedTask;
    }

    protected override async Task RunAsync(string action) => await (action switch
    {
        "list" => ListAsync(
            "PreparingRebalance", "CompletingRebalance", "Stable", "Dead", "Empty", "Assigning", "Reconciling"),
        "describe" => DescribeAsync(),
        "delete" => DeleteAsync(await SelectedAsync(), []),
        "reset-offsets" => ResetAsync(),
        _ => DeleteOffsetsAsync(Args["group"]!),
    });

    // Kafka's CSV writer quotes every cell above 24 characters.
    private static string Csv(string cell) => cell.Length > 24 || cell.Any(letter => letter <= ',')
        ? $"\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\""
        : cell;

    private async Task<Outcome<GroupDescription>> FindAsync(string id) =>
        (await Admin.Groups.DescribeAsync([id], GroupType.Consumer))[id] is
        { Error: not (ErrorCode.GroupIdNotFound or ErrorCode.UnsupportedVersion) } found
            ? found
            : (await Admin.Groups.DescribeAsync([id], GroupType.Classic))[id];

    private async Task DescribeAsync()
    {
        var results = await Task.WhenAll((await SelectedAsync()).Select(FindAsync));
        foreach (GroupDescription group in Array.ConvertAll(results, result => result.Value))
        {
            if (group.State != "Stable")
            {
                Warn(group.State == "Empty"
                    ? $"\nConsumer group '{group.Id}' has no active members."
                    : $"\nWarning: Consumer group '{group.Id}' is rebalancing.");
            }

            if (Args.Has("state"))
            {
                PrintTable((await StateTableAsync(group))
                    .Add("ASSIGNMENT-STRATEGY", one => one.Assignor == "" ? null : one.Assignor)
                    .Add("STATE", one => one.State).Add("GROUP-EPOCH", one => Known(one.Epoch), IsVerbose)
                    .Add("TARGET-ASSIGNMENT-EPOCH", one => Known(one.AssignmentEpoch), IsVerbose)
                    .Add("#MEMBERS", one => one.Members.Count));
            }
            else if (Args.Has("members"))
            {
                PrintMembers(group);
            }
            else
            {
                await PrintOffsetsAsync(group);
            }
        }
    }

    private void PrintMembers(GroupDescription group) => PrintTable(new TextTable<GroupMember>(group.Members)
        .Add("GROUP", _ => group.Id).Add("CONSUMER-ID", one => one.Id)
        .Add("GROUP-INSTANCE-ID", one => one.InstanceId ?? "", group.Members.Any(one => one.InstanceId is not null))
        .Add("HOST", one => one.Host).Add("CLIENT-ID", one => one.ClientId)
        .Add("#PARTITIONS", one => one.Assignment.Count).Add("CURRENT-EPOCH", one => Known(one.Epoch), IsVerbose)
        .Add("CURRENT-ASSIGNMENT", one => Show(one.Assignment), IsVerbose)
        .Add("TARGET-EPOCH", _ => Known(group.AssignmentEpoch), IsVerbose)
        .Add("TARGET-ASSIGNMENT", one => Show(one.Target), IsVerbose)
        .Add(
            "UPGRADED", one => KafkaText.Lower(!one.IsClassic),
            IsVerbose && group.Members.DistinctBy(one => one.IsClassic).Count() == 2));

    private async Task PrintOffsetsAsync(GroupDescription group)
    {
        var committed = await Admin.Groups.ListOffsetsAsync(group.Id);
        List<(TopicPartition Partition, GroupMember? Owner)> rows =
        [
            .. group.Members.OrderByDescending(member => member.Assignment.Count)
                .SelectMany(member => member.Assignment.Sorted().Select(one => (one, (GroupMember?)member))),
            .. committed.Keys.Except(group.Members.SelectMany(member => member.Assignment)).Sorted()
                .Select(one => (one, (GroupMember?)null)),
        ];
        if (rows.Count == 0)
        {
            return;
        }

        var ends = await LogOffsets.FindAsync(Admin, rows.ConvertAll(row => row.Partition), OffsetSpec.Latest);
        PrintTable(new TextTable<(TopicPartition Partition, GroupMember? Owner)>(rows)
            .Add("GROUP", _ => group.Id).Add("TOPIC", row => row.Partition.Topic)
            .Add("PARTITION", row => row.Partition.Partition)
            .Add("LEADER-EPOCH", row => Known(Commit(row.Partition)?.LeaderEpoch), IsVerbose)
            .Add("CURRENT-OFFSET", row => Commit(row.Partition)?.Offset)
            .Add("LOG-END-OFFSET", row => End(row.Partition))
            .Add("LAG", row => End(row.Partition) - Commit(row.Partition)?.Offset)
            .Add("CONSUMER-ID", row => row.Owner?.Id).Add("HOST", row => row.Owner?.Host)
            .Add("CLIENT-ID", row => row.Owner?.ClientId));

        OffsetAndMetadata? Commit(TopicPartition one) => committed.TryGetValue(one, out var found) ? found : null;

        long? End(TopicPartition one) => ends.GetValueOrDefault(one) is { IsOk: true } end ? end.Value.Offset : null;
    }

    private async Task ResetAsync()
    {
        if (!Args.Has("execute", "dry-run"))
        {
            Warn("WARN: No action will be performed as the --execute option is missing.");
        }

        List<(string Group, TopicPartition Partition, long Offset)> rows = [];
        foreach (string group in await SelectedAsync())
        {
            Outcome<GroupDescription> found = await FindAsync(group);
            if (found.Error != ErrorCode.GroupIdNotFound && found.Value.State is not ("Empty" or "Dead"))
            {
                PrintError($"Assignments can only be reset if the group '{group}' is inactive, but the current state "
                    + $"is {found.Value.State}.");
                continue;
            }

            var plan = await new OffsetTargets(Admin, Args, Io).PlanAsync(
                group, (await Admin.Groups.ListOffsetsAsync(group)).ToDictionary(x => x.Key, x => x.Value.Offset));
            if (Args.Has("execute"))
            {
                (await Admin.Groups.AlterOffsetsAsync(
                    group, plan.ToDictionary(one => one.Key, one => new OffsetAndMetadata(one.Value)))).ThrowFirst();
            }

            rows.AddRange(plan.Keys.Sorted().Select(one => (group, one, plan[one])));
        }

        if (Args.Has("export"))
        {
            Print(rows.Select(row => (Args.All("group").Length == 1 ? "" : $"{Csv(row.Group)},")
                + $"{Csv(row.Partition.Topic)},{row.Partition.Partition},{row.Offset}").Append(""));
        }
        else
        {
            PrintNewOffsets(rows);
        }
    }

    private async Task DeleteOffsetsAsync(string group)
    {
        List<TopicPartition> partitions = [];
        Dictionary<TopicPartition, Outcome> unknown = [];
        foreach (string topic in Args.All("topic"))
        {
            try
            {
                partitions.AddRange(await OffsetTargets.PartitionsAsync(Admin, topic));
            }
            catch (KafkaException error)
            {
                unknown[new(topic, -1)] = new Outcome(error.Code, error.Message);
            }
        }

        var results = await Admin.Groups.DeleteOffsetsAsync(group, partitions);
        Print(results.Values.FirstOrDefault(result => !result.IsOk) switch
        {
            null => $"Request succeeded for deleting offsets from group {group}.",
            {
                Error: ErrorCode.GroupSubscribedToTopic or ErrorCode.TopicAuthorizationFailed
                or ErrorCode.UnknownTopicOrPartition,
            } => "\nError: Encountered some partition-level error, see the follow-up details.",
            var failed => $"\nError: {failed.Explain()}",
        });
        results = results.Concat(unknown).ToDictionary();
        PrintTable(new TextTable<TopicPartition>(results.Keys.Sorted())
            .Add("TOPIC", one => one.Topic).Add("PARTITION", one => Known(one.Partition))
            .Add("STATUS", one => results[one].IsOk ? "Successful" : $"Error: {results[one].WithClass()}"));
    }
}
