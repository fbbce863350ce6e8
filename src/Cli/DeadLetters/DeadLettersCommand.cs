using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.DeadLetters;

/// <summary><c>dead-letters</c>: replays the dead letters of consumer services and share groups.</summary>
internal static class DeadLettersCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string> where = new("topic") { Description = "The dead letter topic, or partitions as in topic:0,1" };
        Option<string?> to = new("--to") { Description = "Write to this topic instead of the original one" };
        PartitionerOption partitioner = new();
        Option<string> group = new("--progress-group")
        {
            Description = "The group whose offsets mark the dead letters that were replayed",
            DefaultValueFactory = _ => ReplayProgress.DefaultGroup,
        };
        Option<bool> again = new("--from-beginning") { Description = "Include dead letters that were replayed before" };
        Option<long?> max = new("--max-records") { Description = "Stop after this number of dead letters" };
        Option<bool> time = new("--original-time") { Description = "Restore the timestamps of the original records" };
        Option<bool> dryRun = new("--dry-run") { Description = "List the dead letters and reasons; change nothing" };
        Command replay = new("replay", "Write new dead letters back to their original partitions")
        {
            where, to, partitioner, group, again, max, time, dryRun,
        };
        where.CompleteWith(Completions.Topics(options));
        replay.Run(options, async (context, cancellation) =>
        {
            ReplayOptions wanted = new(
                context.Value(group)!, context.Value(to), context.Value(max) ?? long.MaxValue, context.Value(again),
                context.Value(dryRun), context.Value(time), context.Value(partitioner));
            Usage.RejectIf(wanted is { Partitioner: not null, Target: null }, "--partitioner requires --to");
            if (wanted.MaxRecords < 1)
            {
                throw new ArgumentException("--max-records must be 1 or more");
            }

            await using KafkaAdmin admin = context.Admin();
            List<TopicPartition> partitions = await TopicLookup.PartitionsAsync(
                admin, [context.Required(where)], cancellation);
            if (wanted.Target == partitions[0].Topic)
            {
                throw new ArgumentException("--to must not be the dead letter topic itself");
            }

            if (wanted.Target is { } target)
            {
                await TopicLookup.FindAsync(admin, [target], cancellation);
            }

            if (wanted.IsDryRun)
            {
                await new PlanChecks(admin, cancellation).RequireEmptyGroupAsync(wanted.Group);
            }

            ChangeReport changes = new();
            await using DeadLetterReplay run = new(context, admin, wanted, changes);
            await run.RunAsync(partitions, cancellation);
            return Math.Max(context.Finish(changes), context.ExitCode);
        });
        Command command = new("dead-letters", "Replay the dead letters of consumers and share groups") { replay };
        options.AddTo(command);
        return command;
    }
}
