using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Transactions;

internal static class TransactionsDescribeCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string[]> ids = ListArgument.Required("transactional-id", "Transactional ids");
        Command command = new("describe", "Show transactional ids with their transactions") { ids };
        ids.CompleteWith(Completions.Transactions(options));
        return command.Run(options, async (context, admin, cancellation) =>
        {
            List<Page> pages = [];
            foreach ((string id, TransactionDescription found) in context.SkipFailed(
                "transactional id", await admin.Transactions.DescribeAsync(context.Required(ids), cancellation)))
            {
                Report partitions = new("topic", "partition");
                foreach (TopicPartition partition in found.Partitions)
                {
                    partitions.Add(partition.Topic, partition.Partition);
                }

                pages.Add(new Page("transactionalId", id)
                    .Fact("state", TransactionStates.Of(found.State))
                    .Fact("producer id", found.ProducerId)
                    .Fact("epoch", found.ProducerEpoch)
                    .Fact("timeout ms", found.TimeoutMs)
                    .Fact("started", Cell.Time(found.StartedAtMs))
                    .Add("partitions", partitions));
            }

            context.Screen.Show(pages);
        });
    }
}
