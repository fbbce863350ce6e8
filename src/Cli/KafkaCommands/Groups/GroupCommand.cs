using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>The shared parts of <c>kafka-consumer-groups</c> and <c>kafka-share-groups</c>.</summary>
/// <remarks>Like Kafka's, both exit with 0 after an error from the cluster.</remarks>
/// <param name="kind">"consumer" or "share".</param>
internal abstract class GroupCommand(string kind) : KafkaCommand
{
    protected const string GroupSyntax = $"""
        {OptionalServerSyntax}
        --timeout MS  The timeout of each request (default: 30000)
        --list  List groups
        --describe  Show groups
        --delete  Delete empty groups
        --reset-offsets  Set the offsets of empty groups
        --delete-offsets  Delete a group's offsets of --topic
        --group ID  A group; repeatable
        --all-groups  All groups
        --offsets  Describe offsets and lag (default)
        --members  Describe members
        --state [STATES]  Show the state; with --list, only the given states
        --verbose  Describe epochs and assignments too
        --topic TOPIC  A topic, or partitions such as orders:0,1; repeatable
        --all-topics  All topics for which the group has offsets
        --dry-run  Only print the new offsets
        --execute  Store the new offsets
        --to-earliest  Reset to the start of the log
        --to-latest  Reset to the end of the log
        --to-datetime TIME  Reset to a time: YYYY-MM-DDThh:mm:ss.sss, by default in UTC
        """;

    private IReadOnlyList<GroupListing>? _listed;

    protected bool IsVerbose => Args.Has("verbose");

    protected static object? Known(long? number) => number >= 0 ? number : null;

    protected static string? Show(IEnumerable<TopicPartition>? partitions) => partitions?.Sorted()
        .GroupBy(one => one.Topic, one => one.Partition).Select(topic => $"{topic.Key}:{topic.Joined()}")
        .Joined(";") is { Length: > 0 } text ? text : null;

    protected abstract bool IsOwn(GroupListing group);

    protected abstract Task RunAsync(string action);

    protected override Dictionary<string, string> AdminProperties() =>
        new(base.AdminProperties()) { ["default.api.timeout.ms"] = $"{Args.Number<int>("timeout") ?? 30_000}" };

    protected override async Task RunAsync()
    {
        Args.AllowOnlyIf(Args.Has("describe"), "members", "offsets", "verbose");
        Args.AllowOnlyIf(Args.Has("describe", "list"), "state");
        Args.AllowOnlyIf(Args.Has("list"), "type");
        Args.Require("bootstrap-server");
        string action = Args.Action("list", "describe", "delete", "reset-offsets", "delete-offsets");
        Check(
            action != "delete-offsets" || Args.Count("group", "topic") == 2,
            "Option [delete-offsets] takes the following options: [topic], [group]");
        Check(
            action == "list" || Args.Has("group", "all-groups"),
            $"Option [{action}] takes one of these options: [group], [all-groups]");
        Check(
            action != "describe" || Args.Count("members", "offsets", "state") <= 1,
            "Option [describe] takes at most one of these options: [members], [offsets], [state]");
        Check(
            action != "describe" || Args["state"] is null or "", "Option [describe] does not take a value for [state]");
        Check(
            Args.Count("delete", "topic") < 2,
            $"Option [delete] does not take the option [topic]: use --delete-offsets for topic-specific offset "
            + $"deletion from a {kind} group.");
        Check(
            Args.Count("reset-offsets", "execute", "dry-run") < 3,
            "Option [reset-offsets] only accepts one of [execute] and [dry-run]");
        Args.Exclusive(OffsetTargets.Scenarios);
        Args.Exclude("group", "all-groups", "list");
        Args.Exclude("topic", "list", "describe");
        try
        {
            await RunAsync(action);
        }
        catch (Exception error)
            when (KafkaErrors.IsExpected(error) && error is not CommandException { ShowsUsage: true })
        {
            PrintError($"Executing {kind} group command failed due to {KafkaErrors.WithClass(error)}");
        }
    }

    protected void PrintError(string message) => Print($"\nError: {message}");

    protected void PrintTable<T>(TextTable<T> table) => Print(table.Spaced.Prepend(""));

    protected async Task<IEnumerable<GroupListing>> OwnGroupsAsync() =>
        (_listed ??= await ListGroupsAsync([.. Args.All("group")])).Where(IsOwn);

    protected async Task<string[]> SelectedAsync() => Args.Has("all-groups")
        ? [.. (await OwnGroupsAsync()).Select(group => group.Id)]
        : [.. Args.All("group").Distinct().Order(StringComparer.Ordinal)];

    protected async Task ListAsync(params string[] validStates)
    {
        Func<string, bool> hasState = Filter("state", validStates);
        Func<string, bool> hasType = Filter("type", ["Consumer", "Classic"]);
        var groups = (await OwnGroupsAsync()).Where(group => hasState(group.State) && hasType($"{group.Type}"));
        Print(Args.Has("state", "type")
            ? new TextTable<GroupListing>(groups).Add("GROUP", one => one.Id)
                .Add("TYPE", one => one.Type, Args.Has("type")).Add("STATE", one => one.State, Args.Has("state")).Spaced
            : groups.Select(group => group.Id));
    }

    /// <summary>Returns the first columns of <c>--describe --state</c>.</summary>
    protected async Task<TextTable<GroupDescription>> StateTableAsync(GroupDescription group)
    {
        _listed ??= await Admin.Groups.ListAvailableAsync();
        int? id = _listed.FirstOrDefault(one => one.Id == group.Id)?.CoordinatorId;
        BrokerNode? node = (await Admin.Cluster.DescribeAsync()).Brokers.FirstOrDefault(broker => broker.Id == id);
        return new TextTable<GroupDescription>([group]).Add("GROUP", one => one.Id)
            .Add("COORDINATOR (ID)", _ => node is null ? null : $"{node.Address}  ({id})");
    }

    /// <param name="errors">The groups that have failed already, with their reasons.</param>
    protected async Task DeleteAsync(string[] groups, Dictionary<string, string> errors)
    {
        foreach (var result in (await Admin.Groups.DeleteAsync(groups.Except(errors.Keys))).Where(x => !x.Value.IsOk))
        {
            errors[result.Key] = result.Value.WithClass();
        }

        string deleted = groups.Except(errors.Keys).Select(group => $"'{group}'").Joined(", ");
        if (errors.Count == 0)
        {
            Print($"Deletion of requested {kind} groups ({deleted}) was successful.");
            return;
        }

        PrintError($"Deletion of some {kind} groups failed:");
        Print(errors.Select(error => $"* Group '{error.Key}' could not be deleted due to: {error.Value}"));
        Print(deleted == "" ? [] : [$"\nThese {kind} groups were deleted successfully: {deleted}"]);
    }

    protected void PrintNewOffsets(IEnumerable<(string Group, TopicPartition Partition, long Offset)> offsets) =>
        PrintTable(new TextTable<(string Group, TopicPartition Partition, long Offset)>(offsets)
            .Add("GROUP", one => one.Group).Add("TOPIC", one => one.Partition.Topic)
            .Add("PARTITION", one => one.Partition.Partition).Add("NEW-OFFSET", one => one.Offset));

    private Func<string, bool> Filter(string option, string[] valid)
    {
        HashSet<string> wanted = new(Args.Items(option), StringComparer.OrdinalIgnoreCase);
        Check(
            wanted.IsSubsetOf(valid),
            $"Invalid {option} list '{Args[option]}'. Valid {option}s are: {valid.Joined(", ")}");
        return value => wanted.Count == 0 || wanted.Contains(value);
    }
}
