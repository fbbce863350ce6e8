using System.Buffers.Binary;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Interop.Tiering;

/// <summary>Writes to each partition, without a pause, records that hold their own offset.</summary>
internal sealed class NumberedLoad : IAsyncDisposable
{
    private const int ValueBytes = 16 * 1024;

    private readonly string _bootstrap;
    private readonly TopicPartition[] _partitions;
    private readonly KafkaProducer _producer;
    private readonly Task _writing;
    private long _acknowledged;
    private volatile bool _isStopped;

    public NumberedLoad(string bootstrap, TopicPartition[] partitions)
    {
        (_bootstrap, _partitions) = (bootstrap, partitions);
        _producer = KafkaProducer.Create(new ProducerOptions { BootstrapServers = bootstrap });
        _writing = WriteAsync();
    }

    public Task StopAsync()
    {
        _isStopped = true;
        return _writing;
    }

    /// <summary>Reads all acknowledged records from offset 0, and returns their number.</summary>
    public async Task<long> ReadBackAsync()
    {
        await (_writing.IsFaulted ? _writing : Task.CompletedTask);
        long end = Interlocked.Read(ref _acknowledged);
        await using KafkaConsumer consumer = KafkaConsumer.Create(
            new ConsumerOptions { BootstrapServers = _bootstrap });
        consumer.Assign(_partitions);
        Array.ForEach(_partitions, consumer.SeekToBeginning);
        long[] next = new long[_partitions.Length];
        await Wait.UntilAsync(
            async () =>
            {
                using FetchedRecords fetched = await consumer.PollAsync(TimeSpan.FromSeconds(1));
                foreach (PartitionRecords part in fetched.Partitions)
                {
                    Check(part, ref next[part.Partition.Partition]);
                }

                return next.Min() >= end;
            },
            () => $"read up to {string.Join(", ", next)} of {end}");
        return end * _partitions.Length;
    }

    public ValueTask DisposeAsync()
    {
        _isStopped = true;
        return _producer.CloseAsync(TimeSpan.Zero);
    }

    private static void Check(PartitionRecords part, ref long next)
    {
        foreach (RecordView record in part)
        {
            Assert.Equal(next, record.Offset);
            Assert.True(record.Value.SequenceEqual(ValueOf(next++)), $"{part.Partition} has another record at {next}");
        }
    }

    private static byte[] ValueOf(long offset)
    {
        byte[] value = new byte[ValueBytes];
        new Random((int)offset).NextBytes(value);
        BinaryPrimitives.WriteInt64BigEndian(value, offset);
        return value;
    }

    private async Task WriteAsync()
    {
        using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(50));
        for (long offset = 0; !_isStopped && await pace.WaitForNextTickAsync(); offset++)
        {
            byte[] value = ValueOf(offset);
            RecordMetadata[] sent = await Task.WhenAll(_partitions.Select(partition => _producer.SendAsync(
                new ProducerRecord { Topic = partition.Topic, Partition = partition.Partition, Value = value })
                .AsTask()));
            Assert.All(sent, record => Assert.Equal(offset, record.Offset));
            Interlocked.Exchange(ref _acknowledged, offset + 1);
        }
    }
}
