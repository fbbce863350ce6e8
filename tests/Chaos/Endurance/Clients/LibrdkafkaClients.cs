using System.Diagnostics;
using Confluent.Kafka;
using KRaftSharp.Chaos.Endurance.Judging;

namespace KRaftSharp.Chaos.Endurance.Clients;

/// <summary>The applications that use Confluent.Kafka. Each method runs one until it is stopped.</summary>
internal sealed class LibrdkafkaClients(ClientServices services)
{
    private const int RecordsPerTransaction = 15;
    private const double AbortedShare = 0.2;

    /// <summary>A member that closes while its JoinGroup waits cannot leave, and blocks the next rebalance until its
    /// session ends. In the default of 45 seconds, the next member would often close too, and so on.</summary>
    private const string SessionMs = "10000";
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Limit = Cursor.StallLimit;

    public static Message<string?, byte[]?> Plain(long number) => new() { Value = Payload.Of(number) };

    public static Message<string?, byte[]?> Keyed(long number) => new()
    {
        Key = CompactedKeys.KeyOf(number),
        Value = CompactedKeys.IsTombstone(number) ? null : Payload.Of(number),
    };

    public async Task WriteAsync(
        Ledger ledger, int[] partitions, string codec, Func<long, Message<string?, byte[]?>> messageOf,
        CancellationToken stop)
    {
        string name = $"librdkafka-{ledger.Topic}";
        using IProducer<string?, byte[]?> producer =
            NewProducer(name, ("enable.idempotence", "true"), ("compression.type", codec));
        await foreach ((int partition, long number) in
            Numbering.PaceAsync(ledger, partitions, () => stop.IsCancellationRequested))
        {
            long from = Stopwatch.GetTimestamp();
            producer.Produce(new TopicPartition(ledger.Topic, partition), messageOf(number), report =>
            {
                if (report.Error.IsError)
                {
                    services.Findings.Add($"{name} could not write to partition {partition}: {report.Error.Reason}");
                    return;
                }

                ledger.Acknowledge(partition, number, report.Offset.Value);
                services.Writes.AddSince(from);
            });
        }

        producer.Flush(Limit);
    }

    /// <summary>Writes in transactions. It aborts some and then writes the same numbers again, so a reader that gets
    /// an aborted record finds it doubled.</summary>
    public void Transact(Ledger ledger, CancellationToken stop)
    {
        string name = $"librdkafka-{ledger.Topic}";
        using IProducer<string?, byte[]?> producer = NewProducer(
            name, ("transactional.id", name), ("transaction.timeout.ms", $"{Limit.TotalMilliseconds}"));
        producer.InitTransactions(Limit);
        int[] partitions = [.. Enumerable.Range(0, ledger.Partitions)];
        foreach ((int Partition, long Number)[] records in
            Numbering.PaceAsync(ledger, partitions, () => stop.IsCancellationRequested)
                .ToBlockingEnumerable(CancellationToken.None).Chunk(RecordsPerTransaction))
        {
            while (!TryCommit(producer, ledger.Topic, records))
            {
                producer.AbortTransaction(Limit);
            }

            Array.ForEach(records, record => ledger.Commit(record.Partition));
        }
    }

    /// <summary>Reads as a member of a classic group, until <paramref name="leave"/> is cancelled.</summary>
    public void ReadInGroup(string topic, Cursor cursor, CancellationToken leave)
    {
        using IConsumer<Ignore, byte[]> consumer = NewConsumer("librdkafka-group");
        consumer.Subscribe(topic);
        foreach (ConsumeResult<Ignore, byte[]> record in Records(consumer, leave))
        {
            cursor.Take(record.Partition, Payload.NumberOf(record.Message.Value));
        }

        consumer.Close();
    }

    /// <summary>Reads the results of transactions.</summary>
    public void ReadCommitted(string topic, int partitions, Cursor cursor, CancellationToken stop)
    {
        using IConsumer<Ignore, byte[]> consumer = NewConsumer($"librdkafka-{topic}-reader");
        consumer.Assign(Enumerable.Range(0, partitions).Select(
            partition => new TopicPartitionOffset(topic, partition, Offset.Beginning)));
        long[] positions = new long[partitions];
        foreach (ConsumeResult<Ignore, byte[]> record in Records(consumer, stop))
        {
            // If the client fetches an offset again, the log still has the record only once.
            if (record.Offset >= positions[record.Partition])
            {
                positions[record.Partition] = record.Offset + 1;
                cursor.Take(record.Partition, Payload.NumberOf(record.Message.Value));
            }
        }
    }

    private bool TryCommit(IProducer<string?, byte[]?> producer, string topic, (int Partition, long Number)[] records)
    {
        producer.BeginTransaction();
        try
        {
            foreach ((int partition, long number) in records)
            {
                producer.Produce(new TopicPartition(topic, partition), Plain(number));
            }

            // After an abort with records in flight, librdkafka can use their sequence numbers again.
            producer.Flush(Limit);
            if (Random.Shared.NextDouble() < AbortedShare)
            {
                return false;
            }

            long from = Stopwatch.GetTimestamp();
            producer.CommitTransaction(Limit);
            services.Commits.AddSince(from);
            return true;
        }
        catch (KafkaTxnRequiresAbortException error)
        {
            services.OnError(producer.Name, error.Message);
            return false;
        }
    }

    private IEnumerable<ConsumeResult<Ignore, byte[]>> Records(
        IConsumer<Ignore, byte[]> consumer, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            if (TryConsume(consumer) is { } record)
            {
                yield return record;
            }
        }
    }

    private ConsumeResult<Ignore, byte[]>? TryConsume(IConsumer<Ignore, byte[]> consumer)
    {
        try
        {
            return consumer.Consume(PollTime);
        }
        catch (ConsumeException error) when (!error.Error.IsFatal)
        {
            services.OnError(consumer.Name, error.Error.Reason);
            return null;
        }
    }

    private IProducer<string?, byte[]?> NewProducer(string name, params (string, string)[] properties) =>
        new ProducerBuilder<string?, byte[]?>(services.Properties(name, properties))
            .SetLogHandler((_, line) => services.Log.Write(name, line.Message)).Build();

    private IConsumer<Ignore, byte[]> NewConsumer(string name) =>
        new ConsumerBuilder<Ignore, byte[]>(services.Properties(
                name, ("group.id", name), ("auto.offset.reset", "earliest"), ("isolation.level", "read_committed"),
                ("session.timeout.ms", SessionMs)))
            .SetLogHandler((_, line) => services.Log.Write(name, line.Message)).Build();
}
