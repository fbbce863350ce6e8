using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Transactions;

/// <summary><c>transactions producers</c>: shows the producer state of partitions.</summary>
internal static class ProducersCommand
{
    public static Command Create(ClusterOptions options)
    {
        PartitionsArgument where = new(options);
        Command command = new("producers", "Show the producer state of partitions") { where };
        return command.Run(options, async (context, admin, cancellation) =>
        {
            List<TopicPartition> partitions = await where.FindAsync(context, admin, cancellation);
            Dictionary<TopicPartition, IReadOnlyList<ProducerDescription>> found = context.SkipFailed(
                "partition", await admin.Transactions.DescribeProducersAsync(partitions, cancellation));
            Report report = new(
                "topic", "partition", "producer id", "epoch", "last sequence", "last time", "transaction start",
                "coordinator epoch")
            {
                Empty = "the partitions have no producer state",
            };
            foreach (TopicPartition partition in partitions.Where(found.ContainsKey))
            {
                foreach (ProducerDescription producer in found[partition].OrderBy(one => one.ProducerId))
                {
                    report.Add(
                        partition.Topic, partition.Partition, producer.ProducerId, producer.Epoch,
                        Cell.Known(producer.LastSequence), Cell.Time(producer.LastTimestampMs),
                        Cell.Known(producer.TransactionStartOffset).As(Tone.Warning),
                        Cell.Known(producer.CoordinatorEpoch));
                }
            }

            context.Screen.Show(report);
        });
    }
}
