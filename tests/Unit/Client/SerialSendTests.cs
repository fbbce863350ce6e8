using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>The thread that writes the requests of a caller that awaits each record.</summary>
public sealed class SerialSendTests
{
    private static readonly ProducerRecord Record = new() { Topic = ModelCluster.Topic, Value = new byte[1] };

    private readonly ModelCluster _cluster = new(1, 1, faulty: false);

    [Fact]
    public Task Send_AnotherRecordArrives_SenderLeavesTheCallersThread() => RunAsync(
        (producer, isOnCallersThread) =>
        {
            ValueTask<RecordMetadata>? other = null;
            bool? wasOtherOnIt = null;
            OnProduce(() =>
            {
                wasOtherOnIt ??= other is null ? null : isOnCallersThread();
                other ??= isOnCallersThread() ? producer.SendAsync(Record) : null;
            });

            // The caller lends its thread only if the sender has finished its last turn.
            for (int i = 0; i < 100_000 && other is null; i++)
            {
                producer.Send(Record);
            }

            Assert.NotNull(other);
            other.Value.AsTask().GetAwaiter().GetResult();
            Assert.False(wasOtherOnIt);
        });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task Send_WithAContextOrACallback_NeverUsesTheCallersThread(bool hasContext) => RunAsync(
        (producer, isOnCallersThread) =>
        {
            bool wasUsed = false;
            OnProduce(() => wasUsed |= isOnCallersThread());
            SynchronizationContext.SetSynchronizationContext(hasContext ? new SynchronizationContext() : null);

            for (int i = 0; i < 200; i++)
            {
                TaskCompletionSource done = new();
                Task sent = hasContext
                    ? producer.SendAsync(Record).AsTask()
                    : Task.WhenAll(producer.PostAsync(Record, (_, _) => done.SetResult()).AsTask(), done.Task);
                sent.GetAwaiter().GetResult();
            }

            Assert.False(wasUsed);
        });

    private void OnProduce(Action written) => _cluster.IsUnreachable = request =>
    {
        if (request is ProduceRequest)
        {
            written();
        }

        return false;
    };

    // The clock stands still, so each send follows the last result at once.
    private async Task RunAsync(Action<KafkaProducer, Func<bool>> test)
    {
        await using KafkaProducer producer = KafkaProducer.Create(
            new ProducerOptions { BootstrapServers = "broker:1", Linger = TimeSpan.Zero },
            _cluster.Runtime with { Time = new ManualTime(nowMs: 0) });
        await Task.Factory.StartNew(
            () =>
            {
                Thread caller = Thread.CurrentThread;
                test(producer, () => Thread.CurrentThread == caller);
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }
}
