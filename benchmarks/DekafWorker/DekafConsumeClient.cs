using Dekaf;
using Dekaf.Consumer;
using KRaftSharp.Benchmarks.Clients;

namespace KRaftSharp.Benchmarks.DekafWorker;

/// <summary>The Dekaf consumer, which reads records one at a time or in batches.</summary>
internal sealed class DekafConsumeClient<TKey, TValue> : IConsumeClient
{
    private const int AtATime = 1000;

    private readonly IKafkaConsumer<TKey, TValue> _consumer;
    private readonly TopicPartition[] _partitions;
    private readonly IAsyncEnumerator<ConsumeResult<TKey, TValue>>? _records;
    private readonly IAsyncEnumerator<ConsumeBatch<TKey, TValue>>? _batches;

    public DekafConsumeClient(Workload load)
    {
        ConsumerBuilder<TKey, TValue> builder = Kafka.CreateConsumer<TKey, TValue>()
            .WithBootstrapServers(load.Servers)
            .WithFetchMaxWait(TimeSpan.FromMilliseconds(Workload.FetchWaitMs))
            .WithAutoOffsetReset(AutoOffsetReset.Earliest)
            .WithCheckCrcs(!load.IsBulk);
        _consumer = (load.IsBulk ? builder.WithMaxPartitionFetchBytes(4 << 20).WithMaxPollRecords(1000) : builder)
            .BuildAsync().AsTask().Result;
        _partitions = [.. Enumerable.Range(0, load.Partitions).Select(index => new TopicPartition(load.Topic, index))];
        _consumer.Partitions.Assign(_partitions);
        _records = load.Consume == "read" ? _consumer.ConsumeAsync().GetAsyncEnumerator() : null;
        _batches = load.Consume == "poll" ? _consumer.ConsumeBatchAsync().GetAsyncEnumerator() : null;
    }

    public void Rewind() => _consumer.Positions.SeekToBeginning(_partitions);

    // The stream has no timeout, so a pass must be a multiple of AtATime.
    public async ValueTask<int> ReadAsync()
    {
        int count = 0;
        while (_records is not null && count < AtATime && await _records.MoveNextAsync())
        {
            count += _records.Current.Value is null ? 0 : 1;
        }

        if (_batches is not null && await _batches.MoveNextAsync())
        {
            foreach (ConsumeResult<TKey, TValue> record in _batches.Current)
            {
                count += record.Value is null ? 0 : 1;
            }
        }

        return count;
    }

    public async ValueTask DisposeAsync()
    {
        await ((IAsyncDisposable?)_records ?? _batches!).DisposeAsync();
        await _consumer.DisposeAsync();
    }
}
