using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Resetting;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Groups;

/// <summary><c>groups reset-offsets</c>: shows the new offsets, and commits them with <c>--execute</c>.</summary>
internal sealed class ResetOffsetsCommand(ClusterOptions options)
{
    private readonly Argument<string> _group = new("group") { Description = "Group id" };

    private readonly PartitionsArgument _partitions = new(options, "all with committed offsets");

    private readonly Option<bool> _execute = new("--execute") { Description = "Apply changes (default: dry run)" };

    private readonly OffsetTargetOptions _target = new();

    private readonly Confirmation _confirmation = new();

    public static Command Create(ClusterOptions options)
    {
        ResetOffsetsCommand reset = new(options);
        Command command = new("reset-offsets", "Reset the offsets of an empty group; a dry run by default")
        {
            reset._group, reset._partitions, reset._execute,
        };
        reset._target.AddTo(command);
        command.Add(reset._confirmation.Yes);
        reset._group.CompleteWith(Completions.Groups(options));
        command.Run(options, reset.RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        string group = context.Required(_group);
        ResetRequest request = _target.RequestFor(context, group) with
        {
            Topics = context.Value(_partitions) is [_, ..] named ? Array.ConvertAll(named, TopicLookup.Parse) : null,
        };
        await using KafkaAdmin admin = context.Admin();
        ResetFacts facts = new(admin, cancellation);
        PlannedReset plan;
        try
        {
            plan = await GroupReset.PlanAsync(facts, request, DateTimeOffset.UtcNow);
        }
        catch (RefusalException error) when (error.Error == ErrorCode.InvalidRequest)
        {
            throw new FormatException($"{error.Message}. Use {TimeText.Examples}", error);
        }
        catch (RefusalException error)
        {
            throw error.UnknownTopic is { } topic
                ? await TopicLookup.UnknownAsync(admin, topic, cancellation)
                : ToolException.Of(error);
        }

        bool execute = context.Value(_execute);
        await _confirmation.ReviewAsync(context, plan.Effects, isDryRun: !execute, cancellation);
        if (request is { Offsets: { } file, Topics: null }
            && plan.Before.Keys.Except(file.Keys).ToArray() is [_, ..] lacking)
        {
            context.Warn($"warning: the file has no offset for {TopicLookup.Name(lacking)}, where the group keeps its "
                + "present position. To read from the start there, reset with --to-earliest too");
        }

        Dictionary<TopicPartition, long> target = new(plan.After);
        IReadOnlyDictionary<TopicPartition, Outcome>? results = execute
            ? await ApplyAsync(admin, group, await facts.IsShareAsync(group), target, cancellation)
            : null;
        Print(context, plan.Before, target, results);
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
            // The coordinator of a running group rejects a reset as a commit from an unknown member. That error hides
            // the cause, so this check tells the user that the group still has members.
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
        ToolContext context, IReadOnlyDictionary<TopicPartition, long> current, Dictionary<TopicPartition, long> target,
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
