using Confluent.Kafka;
using KRaftSharp.Client.Consumer;
using OwnPartition = KRaftSharp.Client.TopicPartition;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>A producer to the first partition of a topic, and a reader of all its partitions.</summary>
internal sealed class WideLoad : IAsyncDisposable
{
    public const int RecordBytes = 100;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly TopicPartition _busy;
    private readonly IProducer<Null, byte[]> _producer;
    private readonly KafkaConsumer? _withSession;
    private readonly IConsumer<Ignore, byte[]>? _withoutSession;
    private long _nextOffset;

    /// <param name="config">The settings for librdkafka.</param>
    /// <param name="ownConfig">Those for our consumer, which has a fetch session. Null to read with librdkafka.</param>
    public WideLoad(
        string topic, int partitions, Dictionary<string, string> config, Dictionary<string, string>? ownConfig)
    {
        _busy = new TopicPartition(topic, 0);
        _producer = new ProducerBuilder<Null, byte[]>(
            new Dictionary<string, string>(config) { ["enable.idempotence"] = "true", ["linger.ms"] = "0" }).Build();
        if (ownConfig is not null)
        {
            _withSession = KafkaConsumer.Create(
                ConsumerOptions.FromProperties(ownConfig) with { OffsetReset = OffsetReset.Earliest });
            _withSession.Assign(Enumerable.Range(0, partitions).Select(index => new OwnPartition(topic, index)));
            return;
        }

        // librdkafka demands a group, although it has fixed partitions and commits nothing.
        _withoutSession = new ConsumerBuilder<Ignore, byte[]>(
            new Dictionary<string, string>(config) { ["group.id"] = topic, ["enable.auto.commit"] = "false" })
            .SetLogHandler(static (_, _) => { }).Build();
        _withoutSession.Assign(
            Enumerable.Range(0, partitions).Select(index => new TopicPartitionOffset(topic, index, 0)));
    }

    /// <summary>Sends one record, and waits until the reader has it.</summary>
    public async Task PassAsync()
    {
        long offset = (await _producer.ProduceAsync(_busy, new() { Value = new byte[RecordBytes] })).Offset;
        while (_nextOffset <= offset)
        {
            _nextOffset = await ReadAsync() ?? throw new TimeoutException($"no record comes from {_busy.Topic}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        _producer.Dispose();
        _withoutSession?.Dispose();
        await (_withSession?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    /// <summary>Returns the offset behind the next records, or null if none come.</summary>
    private async Task<long?> ReadAsync()
    {
        if (_withSession is null)
        {
            return _withoutSession!.Consume(Patience)?.Offset.Value + 1;
        }

        using FetchedRecords fetched = await _withSession.PollAsync(Patience);
        return fetched.Partitions.Count == 0 ? null : _nextOffset + fetched.Partitions.Sum(Count);
    }

    private static int Count(PartitionRecords part)
    {
        int count = 0;
        foreach (var record in part)
        {
            count += record.HasValue ? 1 : 0;
        }

        return count;
    }
}
