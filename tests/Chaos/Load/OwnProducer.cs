using System.Diagnostics;
using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.History;
using KRaftSharp.Protocol;

namespace KRaftSharp.Chaos.Load;

/// <summary>An idempotent KRaftSharp.Client producer with default retries that records its sends in the
/// history.</summary>
internal sealed class OwnProducer(
    string name, string bootstrap, string topic, int partitions, OperationHistory history, LoadStats stats)
{
    private const int MaxOpen = 5000;
    private readonly SemaphoreSlim _open = new(MaxOpen);

    public async Task RunAsync(int rate, CancellationToken stop)
    {
        await using KafkaProducer producer = KafkaProducer.Create(new ProducerOptions
        {
            BootstrapServers = bootstrap,
            ClientId = name,
            EnableIdempotence = true,
        });
        Pacer pacer = new(rate);
        List<Task> sends = [];
        try
        {
            for (int i = 0; !stop.IsCancellationRequested; i++)
            {
                await pacer.NextAsync(stop);
                await _open.WaitAsync(stop);
                sends.Add(SendAsync(producer, i));
                if (sends.Count > MaxOpen)
                {
                    sends.RemoveAll(send => send.IsCompleted);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // Stop sending and finish the pending sends.
        }

        await Task.WhenAll(sends);
    }

    private async Task SendAsync(KafkaProducer producer, int number)
    {
        string value = $"{name}-{number}";
        int partition = number % partitions;
        Sent sent = history.Send(name, new PartitionId(topic, partition), value);
        long from = Stopwatch.GetTimestamp();
        try
        {
            RecordMetadata written = await producer.SendAsync(new ProducerRecord
            {
                Topic = topic,
                Partition = partition,
                Value = Encoding.UTF8.GetBytes(value),
            });
            sent.Acknowledge(written.Offset);
            stats.OnAcknowledged(partition, Stopwatch.GetElapsedTime(from).TotalMilliseconds);
        }
        catch (KafkaException error)
        {
            stats.OnSendError(
                $"{name}: {value} was not acknowledged: {error.Message}", error.Code == ErrorCode.RequestTimedOut);
        }
        finally
        {
            _open.Release();
        }
    }
}
