using System.Diagnostics;
using KRaftSharp.Chaos.Endurance.Judging;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Chaos.Endurance.Clients;

/// <summary>The applications that use KRaftSharp.Client. Each method runs one until its token is cancelled, and then
/// lets it finish its work.</summary>
internal sealed class OwnClients(ClientServices services)
{
    private const int ReleasesOneIn = 20;

    /// <summary>As in Java's copier. A transaction waits for several flushes in a row, so on a busy machine the default
    /// of 500 would not keep up with the writers.</summary>
    private const int CopiesPerTransaction = 5000;

    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(200);

    /// <summary>The time that an application spends on a batch. Without it, each record would get a commit.</summary>
    private static readonly TimeSpan WorkTime = TimeSpan.FromMilliseconds(200);

    public async Task WriteAsync(Ledger ledger, int[] partitions, string codec, int bytes, CancellationToken stop)
    {
        string name = $"kraftsharp-{ledger.Topic}";
        ProducerOptions options =
            ProducerOptions.FromProperties(services.Properties(name, ("compression.type", codec)), services.Log);
        await using KafkaProducer producer =
            KafkaProducer.Create(options with { DeliveryTimeout = Cursor.StallLimit });
        await foreach ((int partition, long number) in
            Numbering.PaceAsync(ledger, partitions, () => stop.IsCancellationRequested))
        {
            long from = Stopwatch.GetTimestamp();
            ProducerRecord record =
                new() { Topic = ledger.Topic, Partition = partition, Value = Payload.Of(number, bytes) };
            await producer.PostAsync(
                record,
                (written, error) =>
                {
                    if (error is not null)
                    {
                        services.Findings.Add($"{name} could not write to partition {partition}: {error.Code}");
                        return;
                    }

                    ledger.Acknowledge(partition, number, written.Offset);
                    services.Writes.AddSince(from);
                },
                CancellationToken.None);
        }

        await producer.FlushAsync(CancellationToken.None);
    }

    /// <summary>Reads as a member of a group with the consumer protocol.</summary>
    public async Task ReadInGroupAsync(string topic, Cursor cursor, CancellationToken leave)
    {
        await using KafkaConsumer consumer = KafkaConsumer.Create(MemberOptions("kraftsharp-group"));
        consumer.Subscribe(topic);
        while (!leave.IsCancellationRequested)
        {
            using FetchedRecords fetched = await consumer.PollAsync(PollTime, CancellationToken.None);
            foreach (PartitionRecords part in fetched.Partitions)
            {
                foreach (ref readonly RecordView record in part)
                {
                    cursor.Take(part.Partition.Partition, Payload.NumberOf(record.Value));
                }
            }
        }
    }

    /// <summary>Copies a topic exactly once. It aborts its last transaction, which its successor has to repeat.
    /// </summary>
    public async Task CopyAsync(string input, string output, CancellationToken leave)
    {
        const string Name = "kraftsharp-copier";
        await using KafkaProducer producer = KafkaProducer.Create(
            ProducerOptions.FromProperties(services.Properties(Name, ("transactional.id", Name)), services.Log));
        await producer.InitTransactionsAsync(CancellationToken.None);
        await using KafkaConsumer consumer = KafkaConsumer.Create(
            MemberOptions(Name) with { EnableAutoCommit = false, MaxPollRecords = CopiesPerTransaction });
        consumer.Subscribe(input);
        while (!leave.IsCancellationRequested)
        {
            using FetchedRecords fetched = await consumer.PollAsync(PollTime, CancellationToken.None);
            List<ProducerRecord> copies = CopiesOf(fetched, output);
            if (copies.Count == 0)
            {
                continue;
            }

            producer.BeginTransaction();
            await Task.WhenAll(copies.Select(copy => producer.SendAsync(copy, CancellationToken.None).AsTask()));
            await producer.SendOffsetsToTransactionAsync(
                consumer.Positions(), consumer.GroupMetadata, CancellationToken.None);
            await Task.Delay(WorkTime, CancellationToken.None);
            if (leave.IsCancellationRequested)
            {
                await producer.AbortTransactionAsync(CancellationToken.None);
                return;
            }

            await producer.CommitTransactionAsync(CancellationToken.None);
        }
    }

    /// <summary>Works on a queue as a member of a share group. It releases some jobs, which must be redelivered.
    /// </summary>
    public async Task WorkAsync(string topic, Cursor cursor, CancellationToken leave)
    {
        const string Name = "kraftsharp-queue";
        ShareConsumerOptions options =
            ShareConsumerOptions.FromProperties(services.Properties(Name, ("group.id", Name)), services.Log);
        await using KafkaShareConsumer consumer =
            KafkaShareConsumer.Create(options with { AcknowledgementMode = AcknowledgementMode.Explicit });
        consumer.Subscribe(topic);
        while (!leave.IsCancellationRequested)
        {
            foreach (ConsumerRecord job in await consumer.PollAsync(PollTime, CancellationToken.None))
            {
                long number = Payload.NumberOf(job.Value!.Value.Span);
                if (job.DeliveryCount == 1 && number % ReleasesOneIn == 0)
                {
                    consumer.Acknowledge(job, AcknowledgeType.Release);
                    continue;
                }

                cursor.Take(job.Partition, number);
                consumer.Acknowledge(job);
            }

            foreach (AcknowledgementOutcome outcome in await consumer.CommitAsync(CancellationToken.None))
            {
                if (outcome.Error is { } error)
                {
                    services.OnError(Name, error.Message);
                }
            }

            await Task.Delay(WorkTime, CancellationToken.None);
        }
    }

    private static List<ProducerRecord> CopiesOf(FetchedRecords fetched, string output)
    {
        List<ProducerRecord> copies = [];
        foreach (PartitionRecords part in fetched.Partitions)
        {
            foreach (ref readonly RecordView record in part)
            {
                int partition = part.Partition.Partition;
                copies.Add(new() { Topic = output, Partition = partition, Value = record.Value.ToArray() });
            }
        }

        return copies;
    }

    private ConsumerOptions MemberOptions(string group) => ConsumerOptions.FromProperties(
        services.Properties(
            group, ("group.id", group), ("group.protocol", "consumer"), ("auto.offset.reset", "earliest")),
        services.Log);
}
