using System.Runtime.CompilerServices;
using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Sharing;

/// <summary>Reads a share consumer's records in loops that run until they are cancelled.</summary>
public static class KafkaShareConsumerExtensions
{
    // An empty poll is simply repeated, so the value is not critical.
    private static readonly TimeSpan PollTime = TimeSpan.FromSeconds(1);

    /// <summary>Calls a handler for each record, and accepts the record when the handler has returned.</summary>
    /// <remarks>If the handler throws, the record is released, and this call throws the same exception. In explicit
    /// mode, the handler can also acknowledge the record itself.</remarks>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="KafkaException">See <see cref="KafkaShareConsumer.PollAsync"/>.</exception>
    public static Task ConsumeAsync(
        this KafkaShareConsumer consumer, Func<ConsumerRecord, CancellationToken, ValueTask> handler,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(handler);
        return KafkaConsumerExtensions.HandleAsync(consumer.ReadAsync(cancellation), HandleAsync, cancellation);

        async ValueTask HandleAsync(ConsumerRecord record, CancellationToken stopping)
        {
            try
            {
                await handler(record, stopping).NoContext();
            }
            catch
            {
                consumer.Release(record);
                throw;
            }

            consumer.Settle(record, AcknowledgeType.Accept);
        }
    }

    /// <summary>Streams single records. In implicit mode, a record is accepted by a commit or when the next is
    /// requested, unless the token is cancelled. Unread records remain available.</summary>
    /// <exception cref="InvalidOperationException">See <see cref="KafkaShareConsumer.PollAsync"/>.</exception>
    /// <exception cref="KafkaException">See <see cref="KafkaShareConsumer.PollAsync"/>.</exception>
    public static async IAsyncEnumerable<ConsumerRecord> ReadAsync(
        this KafkaShareConsumer consumer, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        using ExclusiveUse.Scope stream = consumer.BeginStream();
        ConsumerRecord? inHand = null;
        try
        {
            while (true)
            {
                cancellation.ThrowIfCancellationRequested(); // before the poll, which would accept the last record
                foreach (ConsumerRecord record in await consumer.TakeNextAsync(PollTime, cancellation).NoContext())
                {
                    inHand = record;
                    yield return record;
                    inHand = null;
                }
            }
        }
        finally
        {
            if (inHand is not null && cancellation.IsCancellationRequested)
            {
                consumer.Interrupted = inHand;
            }
        }
    }
}
