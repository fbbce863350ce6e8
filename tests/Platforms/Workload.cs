using System.Collections.Concurrent;
using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Platforms;

/// <summary>Writes to a kept, a compacted and an expiring topic with tiny segments, deletes a fourth topic again and
/// again, and then looks for every acknowledged record. Each topic has a reader meanwhile.</summary>
internal sealed class Workload(string bootstrap)
{
    public const string Kept = "kept";

    private const string Compacted = "compacted";
    private const string Expiring = "expiring";
    private const string Deleted = "deleted";
    private const int Keys = 20;
    private const int BatchRecords = 15; // no multiple of the keys, so that compaction rewrites batches

    private static readonly string[] Loaded = [Kept, Compacted, Expiring];
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ClientTimeout = TimeSpan.FromMinutes(10);

    private readonly ConcurrentQueue<Entry> _acknowledged = [];
    private int _sent;

    /// <summary>Makes a node clean and delete at once, and gives an emulated one more time for all else.</summary>
    public static Dictionary<string, string> NodeProperties => new()
    {
        ["log.cleaner.backoff.ms"] = "200",
        ["log.cleaner.dedupe.buffer.size"] = "2097152",
        ["log.cleaner.min.cleanable.ratio"] = "0",
        ["log.retention.check.interval.ms"] = "500",
        ["log.segment.delete.delay.ms"] = "300",
        ["replica.high.watermark.checkpoint.interval.ms"] = "200",
        ["controller.quorum.election.timeout.ms"] = "3000",
        ["controller.quorum.fetch.timeout.ms"] = "6000",
        ["initial.broker.registration.timeout.ms"] = "1200000",
    };

    /// <summary>Runs each fault under load. Compaction, retention and a deletion come before and after it.</summary>
    public async Task RunAsync(params Func<Task>[] faults)
    {
        await CreateAsync(Kept, "delete", retentionBytes: -1);
        await CreateAsync(Compacted, "compact", retentionBytes: -1);
        await CreateAsync(Expiring, "delete", retentionBytes: 16_000);
        using CancellationTokenSource stop = new();
        Task load = LoadAsync(stop.Token);
        Task<List<Entry>[]> readers = Task.WhenAll(Loaded.Select(topic => ReadAsync(
            topic, position => load.IsCompleted && position > Acknowledged(topic).Last().Offset)));
        Task rounds = RunRoundsAsync(faults);
        await await Task.WhenAny(load, readers, rounds);
        await stop.CancelAsync();
        await load;
        Progress.Say("waiting for the readers");
        Entry[] read = [.. (await readers).SelectMany(entries => entries)];
        Assert.Equal(Acknowledged(Kept), read.Where(entry => entry.Topic == Kept));
        Assert.Distinct(read);
        Assert.Empty(read.Except(_acknowledged));
    }

    /// <summary>Returns a summary.</summary>
    public async Task<string> VerifyAsync()
    {
        Progress.Say("verifying the acknowledged records");
        Assert.Equal(Acknowledged(Kept), await ReadAsync(Kept));

        List<Entry> compacted = await ReadAsync(Compacted);
        Assert.Empty(compacted.Except(Acknowledged(Compacted)));
        Assert.Empty(Acknowledged(Compacted).GroupBy(entry => entry.Key).Select(key => key.Last()).Except(compacted));

        List<Entry> expiring = await ReadAsync(Expiring);
        long start = await StartOffsetAsync(Expiring);
        Assert.NotEmpty(expiring);
        Assert.Equal(Acknowledged(Expiring).Where(IsRetained), expiring.Where(IsRetained));
        return $"{_acknowledged.Count} acknowledged records, none lost";

        bool IsRetained(Entry entry) => entry.Offset >= start;
    }

    public async Task CreateAsync(string topic, string policy, int retentionBytes)
    {
        await using KafkaAdmin admin = CreateAdmin();
        Dictionary<string, string> configs = new()
        {
            ["cleanup.policy"] = policy,
            ["internal.segment.bytes"] = "8000",
            ["retention.bytes"] = $"{retentionBytes}",
        };
        await admin.Topics.CreateAsync(new NewTopic(topic) { Partitions = 1, Configs = configs });
    }

    public KafkaAdmin CreateAdmin() => KafkaAdmin.Create(Patient(new AdminOptions()));

    private IEnumerable<Entry> Acknowledged(string topic) =>
        _acknowledged.Where(entry => entry.Topic == topic).OrderBy(entry => entry.Offset);

    private async Task RunRoundsAsync(Func<Task>[] faults)
    {
        await CleanAsync();
        foreach (Func<Task> fault in faults)
        {
            await fault();
            await CleanAsync();
        }
    }

    private async Task DeleteWhileReadAsync()
    {
        await CreateAsync(Deleted, "compact", retentionBytes: -1);
        await using (KafkaProducer producer = CreateProducer())
        {
            for (int i = 0; i < 12; i++)
            {
                await SendBatchAsync(producer, Deleted);
            }
        }

        await using KafkaAdmin admin = CreateAdmin();
        Task? deletion = null;
        await ReadAsync(Deleted, position =>
        {
            deletion ??= position > 0 ? admin.Topics.DeleteAsync(Deleted) : null;
            return deletion is { IsCompleted: true };
        });
        await deletion!;
    }

    private async Task CleanAsync()
    {
        await DeleteWhileReadAsync();
        int next = _acknowledged.Count(entry => entry.Topic == Compacted);
        await Progress.WaitAsync("retention", async () => await StartOffsetAsync(Expiring) > next);
        await Progress.WaitAsync(
            "compaction", async () => (await ReadAsync(Compacted)).FirstOrDefault()?.Offset > next);
    }

    private async Task LoadAsync(CancellationToken stop)
    {
        await using KafkaProducer producer = CreateProducer();
        while (!stop.IsCancellationRequested)
        {
            Entry[][] batches = await Task.WhenAll(Loaded.Select(topic => SendBatchAsync(producer, topic)));
            Array.ForEach([.. batches.SelectMany(batch => batch)], _acknowledged.Enqueue);
            await Task.Delay(Pace, CancellationToken.None);
        }
    }

    private Task<Entry[]> SendBatchAsync(KafkaProducer producer, string topic) =>
        Task.WhenAll(Enumerable.Range(0, BatchRecords).Select(async _ =>
        {
            int number = Interlocked.Increment(ref _sent);
            (string key, string value) = ($"{number * 7919L % 1009 % Keys}", $"Grüße {number:D100}");
            RecordMetadata written = await producer.SendAsync(new ProducerRecord
            {
                Topic = topic,
                Key = Encoding.UTF8.GetBytes(key),
                Value = Encoding.UTF8.GetBytes(value),
            });
            return new Entry(topic, written.Offset, key, value);
        }));

    private async Task<long> StartOffsetAsync(string topic)
    {
        await using KafkaConsumer consumer = CreateConsumer();
        return (await consumer.BeginningOffsetsAsync([new TopicPartition(topic, 0)])).Single().Value.Offset;
    }

    private async Task<List<Entry>> ReadAsync(string topic)
    {
        await using KafkaConsumer consumer = CreateConsumer();
        long end = (await consumer.EndOffsetsAsync([new TopicPartition(topic, 0)])).Single().Value.Offset;
        return await ReadAsync(topic, position => position >= end);
    }

    private async Task<List<Entry>> ReadAsync(string topic, Func<long, bool> isDone)
    {
        await using KafkaConsumer consumer = CreateConsumer();
        TopicPartition partition = new(topic, 0);
        consumer.Assign([partition]);
        List<Entry> entries = [];
        while (!isDone(consumer.Position(partition) ?? -1))
        {
            using FetchedRecords fetched = await consumer.PollAsync(Pace);
            foreach (PartitionRecords part in fetched.Partitions)
            {
                foreach (RecordView record in part)
                {
                    entries.Add(new Entry(
                        topic, record.Offset, Encoding.UTF8.GetString(record.Key),
                        Encoding.UTF8.GetString(record.Value)));
                }
            }
        }

        return entries;
    }

    private KafkaConsumer CreateConsumer() =>
        KafkaConsumer.Create(Patient(new ConsumerOptions { OffsetReset = OffsetReset.Earliest }));

    private KafkaProducer CreateProducer() => KafkaProducer.Create(
        Patient(new ProducerOptions { DeliveryTimeout = 2 * ClientTimeout, MaxBlock = ClientTimeout }));

    private T Patient<T>(T options)
        where T : ClientOptions => options with
        {
            BootstrapServers = bootstrap,
            BootstrapTimeout = ClientTimeout,
            ApiTimeout = ClientTimeout,
        };

    private sealed record Entry(string Topic, long Offset, string Key, string Value);
}
