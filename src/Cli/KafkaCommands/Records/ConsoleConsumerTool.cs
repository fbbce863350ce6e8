using System.Diagnostics;
using KRaftSharp.Cli.Records;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-console-consumer</c>.</summary>
internal sealed class ConsoleConsumerTool : ConsoleReader
{
    // While the consumer waits for its partitions, --timeout-ms does not run for up to this time. Otherwise a slow join
    // of the group would make a topic look empty.
    private const int JoinGraceMs = 5000;

    public override string Syntax => $"""
        This tool helps to read data from Kafka topics and outputs it to standard output.
        {ReaderSyntax}
        --consumer.config FILE  Deprecated name of --command-config
        --include REGEX  Read all matching topics
        --from-beginning  Start at the first record if the group has no offset
        --partition N  Read one partition, without a group
        --offset OFFSET  The start in --partition: a number, earliest or latest (default)
        --isolation-level LEVEL  read_committed or read_uncommitted (default)
        --skip-message-on-error  Skip records that cannot be decoded
        """;

    protected override string ConfigOption => Args.Spelling("command-config", "consumer.config");

    protected override Task RunAsync()
    {
        Args.OneOf("topic", "include");
        int? partition = Args.Number<int>("partition");
        Check(partition is null || Args.Has("topic"), "The topic is required when partition is specified.");
        Check(partition is not null || !Args.Has("offset"), "The partition is required when offset is specified.");
        Check(Args.Count("from-beginning", "offset") < 2,
            "Options from-beginning and offset cannot be specified together.");
        string start = Args["offset"]?.ToLowerInvariant() ?? (Args.Has("from-beginning") ? "earliest" : "latest");
        Check(
            start is "earliest" or "latest" || (long.TryParse(start, out long offset) && offset >= 0),
            $"The provided offset value '{start}' is incorrect. Valid values are 'earliest', 'latest', or a "
            + "non-negative long.");
        Dictionary<string, string> properties = ConsumerProperties("console-consumer");
        Check(
            partition is null || !properties.ContainsKey("group.id"),
            "Options group and partition cannot be specified together.");
        if (partition is not null)
        {
            properties.Remove("enable.auto.commit");
        }
        else if (properties.TryAdd("group.id", $"console-consumer-{Random.Shared.Next(100_000)}"))
        {
            properties.TryAdd("enable.auto.commit", "false");
        }

        if (Args.Has("from-beginning") && !properties.TryAdd("auto.offset.reset", "earliest"))
        {
            FailIf(
                properties["auto.offset.reset"] != "earliest",
                "Can't simultaneously specify --from-beginning and "
                + $"'auto.offset.reset={properties["auto.offset.reset"]}', please remove one option");
        }

        if (Args["isolation-level"] is { } isolation)
        {
            properties["isolation.level"] = isolation;
        }

        ConsumerOptions options = Logging(KafkaConsumerDefaults.Read(properties));
        return ReadAsync(properties, () => ConsumeAsync(options, partition, start));
    }

    private static void Assign(KafkaConsumer consumer, TopicPartition partition, string start)
    {
        consumer.Assign([partition]);
        if (long.TryParse(start, out long offset))
        {
            consumer.Seek(partition, offset);
        }
        else if (start == "earliest")
        {
            consumer.SeekToBeginning(partition);
        }
        else
        {
            consumer.SeekToEnd(partition);
        }
    }

    private async Task ConsumeAsync(ConsumerOptions options, int? partition, string start)
    {
        await using KafkaConsumer consumer = KafkaConsumer.Create(options);
        if (partition is { } index)
        {
            Assign(consumer, new TopicPartition(Args["topic"]!, index), start);
        }
        else if (Args["include"] is { } pattern)
        {
            consumer.Subscribe(KafkaText.WholeMatch(pattern));
        }
        else
        {
            consumer.Subscribe(Args["topic"]!);
        }

        Stopwatch running = Stopwatch.StartNew();
        while (Remaining > 0)
        {
            bool isJoining = running.ElapsedMilliseconds < JoinGraceMs && consumer.Assigned.Count == 0;
            using FetchedRecords fetched = await consumer.PollAsync(PollTime, Stopping);
            int done = 0;
            try
            {
                for (; done < fetched.Partitions.Count; done++)
                {
                    Write(consumer, fetched.Partitions[done]);
                }
            }
            finally
            {
                // Closing commits the positions, which must not pass records that were not printed.
                foreach (PartitionRecords records in fetched.Partitions.Skip(done))
                {
                    consumer.Seek(records.Partition, records.FirstOffset);
                }

                Flush();
            }

            consumer.Loop.Finish();
            CheckTimeout(done > 0 || isJoining);
        }
    }

    private void Write(KafkaConsumer consumer, PartitionRecords records)
    {
        RecordBatchEnumerator batches = new(records.Batches.Span);
        long batchEnd = -1;
        foreach (RecordView record in records)
        {
            if (Remaining == 0)
            {
                consumer.Seek(records.Partition, record.Offset);
                break;
            }

            while (record.Offset >= batchEnd && batches.MoveNext())
            {
                batchEnd = batches.Current.NextOffset;
            }

            Append(new PrintedRecord(records.Partition, record), batches.Current.TimestampType);
        }

        Flush();
    }
}
