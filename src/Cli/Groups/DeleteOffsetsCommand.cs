using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Effects;

namespace KRaftSharp.Cli.Groups;

internal static class DeleteOffsetsCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string> id = new("group") { Description = "Group id" };
        PartitionsArgument where = new(options);
        Command command = new("delete-offsets", "Delete a group's committed offsets for partitions") { id, where };
        id.CompleteWith(Completions.Groups(options));
        command.Run(options, async (context, cancellation) =>
        {
            string group = context.Required(id);
            await using KafkaAdmin admin = context.Admin();
            List<TopicPartition> partitions = await where.FindAsync(context, admin, cancellation);
            var stored = await admin.Groups.ListOffsetsAsync(
                group, partitions: null, requireStable: false, cancellation);
            if (stored.Count == 0)
            {
                await new ChangeFacts(context, admin, cancellation).ExplainMissAsync(group);
            }

            var results = await admin.Groups.DeleteOffsetsAsync(group, partitions, cancellation);
            ChangeReport changes = Confirmation.Tell(context, GroupEffects.OfDeletedOffsets(
                group, partitions.Where(one => results[one].IsOk),
                [.. stored.Where(one => one.Value.Offset >= 0).Select(one => one.Key)]));
            foreach ((TopicPartition partition, Outcome result) in results)
            {
                changes.AddFor(
                    partition, result, $"deleted the offset of group {group} for {partition}",
                    ("partition", partition.ToString()), ("group", group));
            }

            return context.Finish(changes);
        });
        return command;
    }
}
