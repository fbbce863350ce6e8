using System.Diagnostics;
using Confluent.Kafka;
using KRaftSharp.History;

namespace KRaftSharp.Chaos.Load;

/// <summary>An idempotent librdkafka producer with default retries that records its sends in the history.</summary>
internal sealed class LibrdkafkaProducer(
    string name, string bootstrap, string topic, int partitions, OperationHistory history, LoadStats stats)
{
    private static readonly TimeSpan FlushLimit = TimeSpan.FromMinutes(3);

    public async Task RunAsync(int rate, CancellationToken stop)
    {
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig
        {
            BootstrapServers = bootstrap,
            ClientId = name,
            EnableIdempotence = true,
            QueueBufferingMaxMessages = 1_000_000,
        })
            .SetLogHandler((_, _) => { })
            .SetErrorHandler((_, error) =>
            {
                if (error.IsFatal)
                {
                    stats.OnSendError($"{name}: {error.Reason}", isTimeout: false);
                }
            })
            .Build();
        Pacer pacer = new(rate);
        try
        {
            for (int i = 0; !stop.IsCancellationRequested; i++)
            {
                await pacer.NextAsync(stop);
                Send(producer, i);
            }
        }
        catch (OperationCanceledException)
        {
            // Stop sending and finish the pending sends.
        }

        producer.Flush(FlushLimit);
    }

    private void Send(IProducer<Null, string> producer, int number)
    {
        string value = $"{name}-{number}";
        TopicPartition partition = new(topic, number % partitions);
        Sent sent = history.Send(name, new PartitionId(topic, partition.Partition), value);
        long from = Stopwatch.GetTimestamp();
        try
        {
            producer.Produce(partition, new Message<Null, string> { Value = value }, report =>
            {
                if (report.Error.IsError)
                {
                    stats.OnSendError(
                        $"{name}: {value} was not acknowledged: {report.Error.Reason}",
                        report.Error.Code == ErrorCode.Local_MsgTimedOut);
                    return;
                }

                sent.Acknowledge(report.Offset.Value);
                stats.OnAcknowledged(report.Partition.Value, Stopwatch.GetElapsedTime(from).TotalMilliseconds);
            });
        }
        catch (KafkaException error)
        {
            stats.OnError($"{name}: {value}: {error.Error.Reason}");
        }
    }
}
