using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Groups;

/// <summary><c>groups reset-offsets</c>: shows the new offsets, and commits them with <c>--execute</c>.</summary>
internal sealed class ResetOffsetsCommand(ClusterOptions options)
{
    private readonly Argument<string> _group = new("group") { Description = "Group id" };

    private readonly PartitionsArgument _partitions = new(options, "all with committed offsets");

    private readonly Option<bool> _execute = new("--execute") { Description = "Apply changes (default: dry run)" };

    private readonly OffsetTargetOptions _target = new();

    public static Command Create(ClusterOptions options)
    {
        ResetOffsetsCommand reset = new(options);
        Command command = new("reset-offsets", "Reset the offsets of an empty group; a dry run by default")
        {
            reset._group, reset._partitions, reset._execute,
        };
        reset._target.AddTo(command);
        reset._group.CompleteWith(Completions.Groups(options));
        command.Run(options, reset.RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        string group = context.Required(_group);
        await using KafkaAdmin admin = context.Admin();
        IReadOnlyList<GroupListing> groups = await admin.Groups.ListAvailableAsync(cancellation: cancellation);
        bool isShare = groups.Any(one => one.Id == group && one.Type == GroupType.Share);
        Dictionary<TopicPartition, long> current =
            GroupLags.Committed(await GroupLags.OffsetsAsync(admin, group, isShare, cancellation));
        HashSet<TopicPartition> partitions = [.. await _partitions.FindAsync(context, admin, cancellation)];
        Dictionary<TopicPartition, long> target = await _target.ResolveAsync(
            context, admin, group, partitions, current, cancellation);
        string[] known = current.Count > 0
            ? [group]
            : [.. groups.Select(one => one.Id).Where(id => id != _target.SourceOf(context))];
        if (target.Count == 0)
        {
            throw new ToolException(
                $"group '{group}' has no offsets to reset",
                (known.Contains(group) ? null : Hints.Suggest(group, known))
                ?? "add topics after the group id, or check it with 'kraftsharp groups list'",
                ErrorCode.GroupIdNotFound);
        }

        Confirmation.Tell(context, GroupEffects.OfReset(group, known, moves: target.Except(current).Any()));
        bool execute = context.Value(_execute);
        IReadOnlyDictionary<TopicPartition, Outcome>? results = execute
            ? await ApplyAsync(admin, group, isShare, target, cancellation)
            : null;
        Print(context, current, target, results);
        PlanChecks checks = new(admin, cancellation);
        if (results is null)
        {
            await checks.RequireEmptyGroupAsync(group);
            await Task.WhenAll(target.Keys.Select(one => one.Topic).Distinct().Select(
                topic => checks.RequireOnTopicAsync(topic, AclOperation.Read)));
            context.Warn("nothing was changed: add --execute to apply the reset");
        }
        else if (results.Values.Any(result => result.Error is ErrorCode.UnknownMemberId or ErrorCode.NonEmptyGroup))
        {
            // The coordinator of a running group takes a reset for the commit of a member that it does not know.
            await checks.RequireEmptyGroupAsync(group);
        }

        return results?.Values.FirstOrDefault(result => !result.IsOk) is { } failed
            ? throw new KafkaException(failed.Error, failed.Message)
            : 0;
    }

    private static Task<IReadOnlyDictionary<TopicPartition, Outcome>> ApplyAsync(
        KafkaAdmin admin, string group, bool isShare, Dictionary<TopicPartition, long> target,
        CancellationToken cancellation) => isShare
            ? admin.ShareGroups.AlterOffsetsAsync(group, target, cancellation)
            : admin.Groups.AlterOffsetsAsync(
                group, target.ToDictionary(pair => pair.Key, pair => new OffsetAndMetadata(pair.Value)), cancellation);

    private static void Print(
        ToolContext context, Dictionary<TopicPartition, long> current, Dictionary<TopicPartition, long> target,
        IReadOnlyDictionary<TopicPartition, Outcome>? results)
    {
        Report report = new("topic", "partition", "from", "to", "moves", "done");
        foreach ((TopicPartition partition, long offset) in target.OrderBy(
            pair => pair.Key.Topic, StringComparer.Ordinal).ThenBy(pair => pair.Key.Partition))
        {
            Outcome? result = results?[partition];
            report.Add(
                partition.Topic, partition.Partition,
                current.TryGetValue(partition, out long from) ? from : Cell.None, offset,
                current.ContainsKey(partition) ? offset - from : Cell.None,
                result switch
                {
                    null => ((Cell)false).As(Tone.Dim),
                    _ => ((Cell)result.IsOk).As(result.IsOk ? Tone.Good : Tone.Bad),
                });
        }

        context.Screen.Show(report);
    }
}
