using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Transactions;

/// <summary><c>transactions find-hanging</c>: finds open transactions that no coordinator tracks.</summary>
internal static class FindHangingCommand
{
    public static Command Create(ClusterOptions options)
    {
        PartitionsArgument where = new(options, "all topics");
        Option<string> age = new("--older-than")
        {
            Description = "Minimum time since the producer's last write; use at least transaction.max.timeout.ms",
            DefaultValueFactory = _ => "15m",
        };
        Command command = new("find-hanging", "Find hanging transactions and print the commands to abort them")
        {
            where, age,
        };
        command.Run(options, async (context, cancellation) =>
        {
            TimeSpan limit = Quantities.ParseDuration(context.Value(age)!);
            await using KafkaAdmin admin = context.Admin();
            List<TopicPartition> partitions = context.Value(where) is { Length: > 0 }
                ? await where.FindAsync(context, admin, cancellation)
                : [.. (await admin.Topics.ListAsync(includeInternal: true, cancellation)).SelectMany(
                    topic => topic.Partitions.Select(one => new TopicPartition(topic.Name, one.Index)))];
            List<(TopicPartition Partition, ProducerDescription Producer)> open = await OpenAsync(
                context, admin, partitions, limit, cancellation);
            HashSet<(long, TopicPartition)> known = await KnownAsync(
                admin, [.. open.Select(one => one.Producer.ProducerId).Distinct()], cancellation);
            context.Screen.Show(Show(open.Where(
                one => !known.Contains((one.Producer.ProducerId, one.Partition)))));
            return 0;
        });
        return command;
    }

    private static async Task<List<(TopicPartition, ProducerDescription)>> OpenAsync(
        ToolContext context, KafkaAdmin admin, List<TopicPartition> partitions, TimeSpan limit,
        CancellationToken cancellation)
    {
        long latest = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - (long)limit.TotalMilliseconds;
        return [.. from found in context.SkipFailed(
                       "partition", await admin.Transactions.DescribeProducersAsync(partitions, cancellation))
                   from producer in found.Value
                   where producer.TransactionStartOffset >= 0 && producer.LastTimestampMs <= latest
                   orderby found.Key.Topic, found.Key.Partition
                   select (found.Key, producer)];
    }

    /// <summary>Returns the partitions that the coordinators track for these producers.</summary>
    public static async Task<HashSet<(long, TopicPartition)>> KnownAsync(
        KafkaAdmin admin, long[] producers, CancellationToken cancellation)
    {
        if (producers.Length == 0)
        {
            return [];
        }

        IReadOnlyList<TransactionListing> listed = await admin.Transactions.ListAsync(
            new TransactionFilter { ProducerIds = producers }, cancellation);
        return [.. from result in (await admin.Transactions.DescribeAsync(
                       listed.Select(one => one.TransactionalId), cancellation)).Values
                   where result.IsOk
                   from partition in result.Value.Partitions
                   select (result.Value.ProducerId, partition)];
    }

    private static Report Show(IEnumerable<(TopicPartition Partition, ProducerDescription Producer)> hanging)
    {
        Report report = new(
            "topic", "partition", "producer id", "epoch", "start offset", "last time", "abort with")
        {
            Empty = "no hanging transactions",
        };
        foreach ((TopicPartition partition, ProducerDescription producer) in hanging)
        {
            report.Add(
                partition.Topic, partition.Partition, producer.ProducerId, producer.Epoch,
                producer.TransactionStartOffset, Cell.Time(producer.LastTimestampMs),
                $"transactions abort {partition.Topic}:{partition.Partition} "
                + $"--start-offset {producer.TransactionStartOffset}");
        }

        return report;
    }
}
