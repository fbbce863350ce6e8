using System.CommandLine;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Transactions;

namespace KRaftSharp.Cli.Transactions;

/// <summary><c>transactions abort</c>: writes an abort marker for a hanging transaction.</summary>
internal static class AbortCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string> where = new("partition") { Description = "Partition of the transaction, such as topic:3" };
        Option<long?> start = new("--start-offset") { Description = "Select the transaction by its first offset" };
        Option<long?> producer = new("--producer-id") { Description = "Select the transaction by producer id" };
        Command command = new("abort", "Abort a hanging transaction on a partition, bypassing the coordinator")
        {
            where, start, producer,
        };
        return command.Run(options, async (context, admin, cancellation) =>
        {
            TopicPartition[] named = [.. await TopicLookup.PartitionsAsync(
                admin, [context.Required(where)], cancellation)];
            Usage.RejectIf(
                named.Length != 1 || (context.Value(start) is null) == (context.Value(producer) is null),
                "give one partition (topic:3), and --start-offset or --producer-id");
            TopicPartition partition = named[0];
            ProducerDescription[] open =
            [
                .. (await admin.Transactions.DescribeProducersAsync([partition], cancellation))[partition].Value.Where(
                    one => one.TransactionStartOffset >= 0
                        && (context.Value(start) is not { } offset || one.TransactionStartOffset == offset)
                        && (context.Value(producer) is not { } id || one.ProducerId == id)),
            ];
            if (open is not [var found])
            {
                throw new ToolException(
                    $"{partition} has no such open transaction",
                    $"'kraftsharp transactions producers {partition.Topic}:{partition.Partition}' shows them");
            }

            await admin.Transactions.AbortAsync(new OpenTransaction(partition, found).ToAbort(), cancellation);
            context.Done(
                $"{partition}: the transaction of producer {found.ProducerId} is aborted",
                ("partition", partition.ToString()), ("producerId", found.ProducerId),
                ("startOffset", found.TransactionStartOffset));
        });
    }
}
