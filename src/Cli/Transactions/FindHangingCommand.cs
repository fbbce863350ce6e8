using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Transactions;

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
        return command.Run(options, async (context, cancellation) =>
        {
            TimeSpan limit = Quantities.ParseDuration(context.Value(age)!);
            await using KafkaAdmin admin = context.Admin();
            List<TopicPartition> partitions = context.Value(where) is { Length: > 0 }
                ? await where.FindAsync(context, admin, cancellation)
                : [.. (await admin.Topics.ListAsync(includeInternal: true, cancellation)).SelectMany(
                    topic => topic.Partitions.Select(one => new TopicPartition(topic.Name, one.Index)))];
            long latestMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - (long)limit.TotalMilliseconds;
            var producers = context.SkipFailed(
                "partition", await admin.Transactions.DescribeProducersAsync(partitions, cancellation));
            context.Screen.Show(Show(await new ClientTransactions(admin, cancellation).FindHangingAsync(
                producers.OrderBy(one => one.Key.Topic).ThenBy(one => one.Key.Partition), latestMs)));
            return 0;
        });
    }

    private static Report Show(IEnumerable<OpenTransaction> hanging)
    {
        Report report = new(
            "topic", "partition", "producer id", "epoch", "start offset", "last time", "abort with")
        {
            Empty = "no hanging transactions",
        };
        foreach (OpenTransaction one in hanging)
        {
            report.Add(
                one.Partition.Topic, one.Partition.Partition, one.Producer.ProducerId, one.Producer.Epoch,
                one.StartOffset, Cell.Time(one.Producer.LastTimestampMs), one.AbortArguments());
        }

        return report;
    }
}
