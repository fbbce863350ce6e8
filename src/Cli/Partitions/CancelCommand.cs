using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Effects;

namespace KRaftSharp.Cli.Partitions;

/// <summary><c>partitions cancel</c>: cancels reassignments in progress.</summary>
internal static class CancelCommand
{
    public static Command Create(ClusterOptions options)
    {
        PartitionsArgument where = new(options, "all reassignments");
        Command command = new("cancel", "Cancel reassignments and restore the previous replicas") { where };
        return command.Run(options, async (context, admin, cancellation) =>
        {
            IEnumerable<TopicPartition> partitions = context.Value(where) is { Length: > 0 }
                ? await where.FindAsync(context, admin, cancellation)
                : (await admin.Partitions.ListReassignmentsAsync(partitions: null, cancellation)).Keys;
            ChangeReport changes = Confirmation.Tell(
                context, partitions.Any() ? [] : [Effect.Notice("Nothing to cancel: no partition is moving.")]);
            foreach ((TopicPartition partition, Outcome result) in await admin.Partitions.ReassignAsync(
                partitions.ToDictionary(partition => partition, IReadOnlyList<int>? (_) => null), cancellation))
            {
                changes.Add(result, $"{partition}: reassignment cancelled", ("partition", partition.ToString()));
            }

            context.Finish(changes);
        });
    }
}
