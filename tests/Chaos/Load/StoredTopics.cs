using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Chaos.Load;

/// <summary>A compacted, a transactional and a tiered topic, each with one partition of several segments. They are
/// written once, so only a scan or a start can find their damage.</summary>
internal sealed class StoredTopics(string bootstrap)
{
    private const string Compacted = "chaos-compacted";
    private const string Transactional = "chaos-transactional";
    private const string Tiered = "chaos-tiered";
    private const int Rounds = 15;
    private const int RoundRecords = 300;
    private const int DeletedKeys = 20;
    private const int TombstoneSeconds = 10;
    private const int RepeatedNumber = 50;
    private const int ValueBytes = 1000;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    // For each topic, the offset and the value of the last committed record of each key.
    private readonly Dictionary<string, Dictionary<string, (long, string)>> _expected = [];

    public IEnumerable<string> Names => _expected.Keys;

    public int RecordCount => _expected.Values.Sum(records => records.Count);

    /// <param name="halfway">Called with each topic when half of it is written.</param>
    public async Task WriteAsync(Action<string> halfway, CancellationToken cancellation)
    {
        Dictionary<string, string> compacted = new()
        {
            ["cleanup.policy"] = "compact",
            ["min.cleanable.dirty.ratio"] = "0",
            ["delete.retention.ms"] = "2000",
            ["segment.ms"] = "900",
        };
        Dictionary<string, string> tiered =
            new() { ["remote.storage.enable"] = "true", ["local.retention.bytes"] = "2000000" };
        await WriteAsync(Compacted, compacted, halfway, cancellation);
        await WriteAsync(Tiered, tiered, halfway, cancellation);
        await WriteAsync(Transactional, [], halfway, cancellation);
    }

    /// <summary>Deletes keys, and writes on until the cleaner has removed their tombstones.</summary>
    public async Task DeleteKeysAsync(CancellationToken cancellation)
    {
        await using KafkaProducer producer = KafkaProducer.Create(new() { BootstrapServers = bootstrap });
        foreach (string key in _expected[Compacted].Keys.Take(DeletedKeys).ToList())
        {
            await producer.SendAsync(new() { Topic = Compacted, Key = Encoding.UTF8.GetBytes(key) }, cancellation);
            _expected[Compacted].Remove(key);
        }

        for (int second = 0; second < TombstoneSeconds; second++)
        {
            await Task.Delay(1000, cancellation);
            (string key, long offset, string value) = await SendAsync(producer, Compacted, RepeatedNumber);
            _expected[Compacted][key] = (offset, value);
        }
    }

    /// <summary>Makes a node the leader of a topic, and reads it from there.</summary>
    /// <returns>The keys of the missing or changed records, and the number of aborted or deleted ones shown.</returns>
    public async Task<(string[] Lost, int Aborted)> CompareAsync(string topic, int node, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Limit);
        TopicPartition partition = new(topic, 0);
        await LetLeadAsync(partition, node, limit.Token);
        await using KafkaConsumer consumer = KafkaConsumer.Create(new ConsumerOptions
        {
            BootstrapServers = bootstrap,
            OffsetReset = OffsetReset.Earliest,
            IsolationLevel = IsolationLevel.ReadCommitted,
        });
        long end = (await consumer.EndOffsetsAsync([partition], limit.Token))[partition].Offset;
        consumer.Assign([partition]);
        Dictionary<string, (long, string)> read = [];
        for (long next = 0; next < end;)
        {
            using FetchedRecords fetched = await consumer.PollAsync(TimeSpan.FromSeconds(1), limit.Token);
            next = Math.Max(next, Take(fetched, read));
        }

        string[] lost = [.. _expected[topic].Except(read).Select(record => record.Key)];
        return (lost, read.Keys.Except(_expected[topic].Keys).Count());
    }

    private static long Take(FetchedRecords fetched, Dictionary<string, (long, string)> read)
    {
        long next = 0;
        foreach (PartitionRecords part in fetched.Partitions)
        {
            foreach (ref readonly RecordView record in part)
            {
                string key = Encoding.UTF8.GetString(record.Key);
                read.Remove(key);
                if (record.HasValue)
                {
                    read[key] = (record.Offset, Encoding.UTF8.GetString(record.Value));
                }
            }

            next = part.NextOffset;
        }

        return next;
    }

    private static async Task<(string Key, long Offset, string Value)> SendAsync(
        KafkaProducer producer, string topic, int number)
    {
        // Half of the keys repeat, so that the cleaner leaves gaps in several segments.
        string key = topic == Compacted && int.IsOddInteger(number / 50) ? $"again-{number % 10}" : $"{number}";
        string value = $"{number}".PadRight(ValueBytes, '.');
        RecordMetadata written = await producer.SendAsync(new ProducerRecord
        {
            Topic = topic,
            Key = Encoding.UTF8.GetBytes(key),
            Value = Encoding.UTF8.GetBytes(value),
        });
        return (key, written.Offset, value);
    }

    private async Task WriteAsync(
        string topic, Dictionary<string, string> configs, Action<string> halfway, CancellationToken cancellation)
    {
        configs["segment.bytes"] = "1048576";
        await using KafkaAdmin admin = KafkaAdmin.Create(new AdminOptions { BootstrapServers = bootstrap });
        await admin.Topics.CreateAsync(
            new NewTopic(topic) { Partitions = 1, ReplicationFactor = 3, Configs = configs },
            cancellation: cancellation);
        bool hasTransactions = topic == Transactional;
        await using KafkaProducer producer = KafkaProducer.Create(new ProducerOptions
        {
            BootstrapServers = bootstrap,
            TransactionalId = hasTransactions ? topic : null,
        });
        await (hasTransactions ? producer.InitTransactionsAsync(cancellation) : Task.CompletedTask);
        _expected[topic] = [];
        for (int round = 0; round < Rounds; round++)
        {
            if (round == Rounds / 2)
            {
                halfway(topic);
            }

            if (hasTransactions)
            {
                producer.BeginTransaction();
            }

            (string Key, long Offset, string Value)[] sent = await Task.WhenAll(
                Enumerable.Range(round * RoundRecords, RoundRecords).Select(i => SendAsync(producer, topic, i)));
            if (hasTransactions && round % 3 == 1)
            {
                await producer.AbortTransactionAsync(cancellation);
                continue;
            }

            await (hasTransactions ? producer.CommitTransactionAsync(cancellation) : Task.CompletedTask);
            foreach ((string key, long offset, string value) in sent.OrderBy(one => one.Offset))
            {
                _expected[topic][key] = (offset, value);
            }
        }
    }

    private async Task LetLeadAsync(TopicPartition partition, int node, CancellationToken cancellation)
    {
        await using KafkaAdmin admin = KafkaAdmin.Create(new AdminOptions { BootstrapServers = bootstrap });
        while ((await admin.Topics.DescribeAsync([partition.Topic], cancellation))[partition.Topic].Value.Partitions[0]
            is var state && state.LeaderId != node)
        {
            await admin.Partitions.ReassignAsync(
                new Dictionary<TopicPartition, IReadOnlyList<int>?>
                {
                    [partition] = [.. state.Replicas.OrderBy(id => id != node)],
                },
                cancellation);
            await admin.Partitions.ElectLeadersAsync(ElectionType.Preferred, [partition], cancellation);
            await Task.Delay(200, cancellation);
        }
    }
}
