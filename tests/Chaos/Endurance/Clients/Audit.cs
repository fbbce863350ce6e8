using System.Diagnostics;
using System.Text;
using KRaftSharp.Chaos.Endurance.Judging;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Chaos.Endurance.Clients;

/// <summary>Reads all logs again from their start. The other readers get a record within milliseconds, so they would
/// not notice if a later power cut or the cleaner removed it.</summary>
internal sealed class Audit(ClientServices services, Workload workload)
{
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private readonly SortedDictionary<string, long> _kept = new(StringComparer.Ordinal);

    public int Count { get; private set; }

    /// <summary>The records that the last audit has found in each topic.</summary>
    public IReadOnlyDictionary<string, long> Kept => _kept;

    public async Task RunAsync(CancellationToken cancellation)
    {
        Count++;
        foreach (NumberedTopic topic in workload.Numbered)
        {
            await CheckAsync(topic, cancellation);
        }

        await CheckCompactedAsync(workload.Compacted, cancellation);
    }

    private static List<Found> RecordsOf(FetchedRecords fetched)
    {
        List<Found> found = [];
        foreach (PartitionRecords part in fetched.Partitions)
        {
            foreach (ref readonly RecordView record in part)
            {
                long? number = record.HasValue ? Payload.NumberOf(record.Value) : null;
                found.Add(new(part.Partition.Partition, record.Offset, Encoding.UTF8.GetString(record.Key), number));
            }
        }

        return found;
    }

    private async Task CheckAsync(NumberedTopic topic, CancellationToken cancellation)
    {
        int[] partitions = [.. Enumerable.Range(0, topic.Ledger.Partitions)];
        long[] counts = [.. partitions.Select(topic.CountOf)];
        long[] next = new long[partitions.Length];
        long[] positions = new long[partitions.Length];
        await using KafkaConsumer consumer = NewReader(topic.Name, partitions);
        await ReadAsync(consumer, topic.Name, Shortfalls, TakeAsync, cancellation);

        IEnumerable<string> Shortfalls() =>
            from partition in partitions
            where next[partition] < counts[partition]
            select $"{topic.Name}-{partition}: records {next[partition]} to {counts[partition] - 1} are lost";

        async ValueTask TakeAsync(Found record)
        {
            (int partition, long offset, _, long? value) = record;
            long number = value ?? -1;
            if (number < next[partition])
            {
                services.Findings.Add($"{topic.Name}-{partition}: record {number} is doubled at offset {offset}");
            }
            else if (number > next[partition] && !await IsDeletedByRetentionAsync(partition, number))
            {
                services.Findings.Add($"{topic.Name}-{partition}: records {next[partition]} to {number - 1} are lost");
            }

            next[partition] = number + 1;
            positions[partition] = offset + 1;
        }

        // Retention can also overtake this reader, so a gap need not be at the start.
        async Task<bool> IsDeletedByRetentionAsync(int partition, long before)
        {
            TopicPartition log = new(topic.Name, partition);
            return before <= topic.Ledger.Sent(partition) - topic.Ledger.Lead
                && (await consumer.BeginningOffsetsAsync([log], cancellation))[log].Offset > positions[partition];
        }
    }

    private async Task CheckCompactedAsync(Ledger ledger, CancellationToken cancellation)
    {
        int[] partitions = [.. Enumerable.Range(0, ledger.Partitions)];
        long[] counts = [.. partitions.Select(ledger.Acknowledged)];
        Dictionary<string, long>[] read = [.. partitions.Select(_ => new Dictionary<string, long>())];
        await using KafkaConsumer consumer = NewReader(ledger.Topic, partitions);
        await ReadAsync(consumer, ledger.Topic, Shortfalls, TakeAsync, cancellation);

        IEnumerable<string> Shortfalls() =>
            from partition in partitions
            from number in CompactedKeys.Missing(counts[partition], read[partition])
            select $"{ledger.Topic}-{partition}: record {number} is lost, the last one of its key";

        ValueTask TakeAsync(Found record)
        {
            long? number = CompactedKeys.IsTombstone(record.Offset) ? null : record.Offset;
            if (record.Number != number || record.Key != CompactedKeys.KeyOf(record.Offset))
            {
                services.Findings.Add($"{ledger.Topic}-{record.Partition}: offset {record.Offset} has another record");
            }

            read[record.Partition][record.Key] = record.Offset;
            return ValueTask.CompletedTask;
        }
    }

    /// <summary>Reads until nothing is missing, or until the limit. It then reports what is still missing.</summary>
    private async Task ReadAsync(
        KafkaConsumer consumer, string topic, Func<IEnumerable<string>> shortfalls, Func<Found, ValueTask> take,
        CancellationToken cancellation)
    {
        long from = Stopwatch.GetTimestamp();
        _kept[topic] = 0;
        while (shortfalls().Any() && Stopwatch.GetElapsedTime(from) < Limit)
        {
            using FetchedRecords fetched = await consumer.PollAsync(PollTime, cancellation);
            foreach (Found record in RecordsOf(fetched))
            {
                _kept[topic]++;
                await take(record);
            }
        }

        foreach (string shortfall in shortfalls())
        {
            services.Findings.Add(shortfall);
        }
    }

    private KafkaConsumer NewReader(string topic, int[] partitions)
    {
        KafkaConsumer consumer = KafkaConsumer.Create(ConsumerOptions.FromProperties(
            services.Properties("audit", ("auto.offset.reset", "earliest"), ("isolation.level", "read_committed")),
            services.Log));
        consumer.Assign(partitions.Select(partition => new TopicPartition(topic, partition)));
        return consumer;
    }

    /// <param name="Number">Null for a tombstone.</param>
    private readonly record struct Found(int Partition, long Offset, string Key, long? Number);
}
