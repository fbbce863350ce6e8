using System.Runtime.CompilerServices;

namespace KRaftSharp.Client.Consumer;

/// <summary>Reads a consumer's records in loops that run until they are cancelled.</summary>
public static class KafkaConsumerExtensions
{
    // An empty poll is simply repeated, so the value is not critical.
    private static readonly TimeSpan PollTime = TimeSpan.FromSeconds(1);

    /// <summary>Calls a handler for each record. A record counts as processed only when its handler has returned.
    /// </summary>
    /// <remarks>If the handler throws, this call throws the same exception, and the position stays at the record.
    /// </remarks>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="KafkaException">See <see cref="KafkaConsumer.PollAsync"/>.</exception>
    public static Task ConsumeAsync(
        this KafkaConsumer consumer, Func<ConsumerRecord, CancellationToken, ValueTask> handler,
        CancellationToken cancellation = default) =>
        HandleAsync(RecordsAsync(consumer, onlyPoll: null, hasHandler: true, cancellation), handler, cancellation);

    /// <summary>Like <see cref="ConsumeAsync"/>, but calls the handler for the result of each non-empty poll. The
    /// result is disposed when the handler has returned.</summary>
    public static Task ConsumeBatchesAsync(
        this KafkaConsumer consumer, Func<FetchedRecords, CancellationToken, ValueTask> handler,
        CancellationToken cancellation = default) =>
        HandleAsync(BatchesAsync(consumer, hasHandler: true, cancellation), handler, cancellation);

    /// <summary>Handles the records of one poll like <see cref="ConsumeAsync"/>, and then returns.</summary>
    internal static Task ConsumeOnePollAsync(
        this KafkaConsumer consumer, Func<ConsumerRecord, CancellationToken, ValueTask> handler, TimeSpan timeout,
        CancellationToken cancellation = default) =>
        HandleAsync(RecordsAsync(consumer, timeout, hasHandler: true, cancellation), handler, cancellation);

    /// <summary>Streams the result of each non-empty poll. The stream disposes a result when the next is
    /// requested.</summary>
    /// <remarks>A result counts as processed when the next is requested, or at <c>CommitAsync</c> or <c>CloseAsync</c>.
    /// Disposing the consumer does not commit it.</remarks>
    /// <exception cref="KafkaException">See <see cref="KafkaConsumer.PollAsync"/>.</exception>
    /// <exception cref="InvalidOperationException">Nothing is subscribed or assigned, or another stream is open.
    /// </exception>
    public static IAsyncEnumerable<FetchedRecords> ReadBatchesAsync(
        this KafkaConsumer consumer, CancellationToken cancellation = default) =>
        BatchesAsync(consumer, hasHandler: false, cancellation);

    /// <summary>Streams single records. Each step counts as a poll. The position follows the last yielded record, so
    /// unread records are neither committed nor lost when the caller stops.</summary>
    /// <remarks>A record counts as processed when the next is requested, or at <c>CommitAsync</c> or <c>CloseAsync</c>.
    /// Disposing the consumer does not commit it.</remarks>
    /// <exception cref="KafkaException">See <see cref="KafkaConsumer.PollAsync"/>.</exception>
    /// <exception cref="InvalidOperationException">Nothing is subscribed or assigned, or another stream is open.
    /// </exception>
    public static IAsyncEnumerable<ConsumerRecord> ReadAsync(
        this KafkaConsumer consumer, CancellationToken cancellation = default) =>
        RecordsAsync(consumer, onlyPoll: null, hasHandler: false, cancellation);

    /// <summary>Streams the records of one poll like <see cref="ReadAsync"/>, and then ends.</summary>
    internal static IAsyncEnumerable<ConsumerRecord> ReadOnePollAsync(
        this KafkaConsumer consumer, TimeSpan timeout, CancellationToken cancellation = default) =>
        RecordsAsync(consumer, timeout, hasHandler: false, cancellation);

    internal static async Task HandleAsync<T>(
        IAsyncEnumerable<T> stream, Func<T, CancellationToken, ValueTask> handler, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(handler);
        await foreach (T item in stream.NoContext())
        {
            await handler(item, cancellation).NoContext();
        }
    }

    private static async IAsyncEnumerable<FetchedRecords> BatchesAsync(
        KafkaConsumer consumer, bool hasHandler, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using ReadLoop loop = consumer.BeginLoop(hasHandler, cancellation);
        while (true)
        {
            using FetchedRecords fetched = await consumer.PollAsync(PollTime, cancellation).NoContext();
            if (fetched.Partitions.Count > 0)
            {
                yield return fetched;
                loop.OnBodyEnded();
                loop.Finish();
            }
        }
    }

    /// <param name="onlyPoll">The timeout of the only poll; null to poll without end.</param>
    private static async IAsyncEnumerable<ConsumerRecord> RecordsAsync(
        KafkaConsumer consumer, TimeSpan? onlyPoll, bool hasHandler,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        using ReadLoop loop = consumer.BeginLoop(hasHandler, cancellation);
        do
        {
            using FetchedRecords fetched = await consumer.PollAsync(onlyPoll ?? PollTime, cancellation).NoContext();
            loop.Finish(); // the cursor hands out one record at a time
            RecordCursor cursor = new(fetched);
            consumer.ScheduleStep();
            while (cursor.Next() is { } record)
            {
                yield return record;
                loop.OnBodyEnded();
                cursor.Finish();
                cancellation.ThrowIfCancellationRequested();
                if (consumer.TakeDueStep())
                {
                    await consumer.StepAsync(cancellation).NoContext();
                }
            }
        }
        while (onlyPoll is null);
    }
}
