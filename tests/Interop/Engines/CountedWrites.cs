using System.Collections.Concurrent;
using Confluent.Kafka;

namespace KRaftSharp.Tests.Interop.Engines;

/// <summary>Writes five records a second with librdkafka, and checks that none fails, is lost or is there twice.
/// </summary>
internal sealed class CountedWrites : IAsyncDisposable
{
    public const string Topic = "counted";
    public const int Partitions = 6;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly ClientConfig _config;
    private readonly IProducer<int, Null> _producer;
    private readonly PeriodicTimer _pace = new(TimeSpan.FromMilliseconds(200));
    private readonly ConcurrentQueue<Task<TimeSpan>> _sent = new();
    private readonly Task _writing;
    private int _checked;

    public CountedWrites(ClientConfig config)
    {
        _config = config;
        _producer = new ProducerBuilder<int, Null>(new ProducerConfig(config.ToDictionary())
        {
            EnableIdempotence = true,
            MessageTimeoutMs = (int)Limit.TotalMilliseconds,
        }).SetLogHandler(static (_, _) => { }).Build();
        _writing = WriteAsync();
    }

    /// <summary>Reads all records, and returns a line with their number.</summary>
    public async Task<string> CheckAsync()
    {
        TimeSpan[] waits = await Task.WhenAll(_sent.ToArray());
        using IConsumer<int, Null> consumer = new ConsumerBuilder<int, Null>(new ConsumerConfig(_config.ToDictionary())
        {
            GroupId = Topic,
            EnableAutoCommit = false,
        }).SetLogHandler(static (_, _) => { }).Build();
        consumer.Assign(Enumerable.Range(0, Partitions).Select(at => new TopicPartitionOffset(Topic, at, 0)));
        int[] next = [.. Enumerable.Range(0, Partitions)];
        for (DateTime end = DateTime.UtcNow + Limit; next.Min() < waits.Length;)
        {
            ConsumeResult<int, Null>? record = consumer.Consume(Limit);
            Assert.True(record is not null && DateTime.UtcNow < end, $"record {next.Min()} cannot be read");
            Assert.Equal(next[record.Partition], record.Message.Key);
            next[record.Partition] += Partitions;
        }

        (TimeSpan longest, _checked) = (waits.Skip(_checked).Max(), waits.Length);
        return $"{waits.Length} records; the slowest write took {longest.TotalSeconds:F1} s";
    }

    public async ValueTask DisposeAsync()
    {
        _pace.Dispose();
        await _writing;
        _producer.Dispose();
    }

    private async Task WriteAsync()
    {
        for (int number = 0; await _pace.WaitForNextTickAsync(); number++)
        {
            _sent.Enqueue(SendAsync(number));
        }
    }

    private async Task<TimeSpan> SendAsync(int number)
    {
        DateTime start = DateTime.UtcNow;
        await _producer.ProduceAsync(
            new Confluent.Kafka.TopicPartition(Topic, number % Partitions), new() { Key = number });
        return DateTime.UtcNow - start;
    }
}
