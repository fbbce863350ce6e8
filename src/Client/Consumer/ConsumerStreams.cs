using System.Runtime.CompilerServices;

namespace KRaftSharp.Client.Consumer;

/// <summary>Exposes a consumer's records as asynchronous streams that run until they are cancelled.</summary>
public static class ConsumerStreams
{
    // An empty poll is simply repeated, so the value is not critical.
    private static readonly TimeSpan PollTime = TimeSpan.FromSeconds(1);

    /// <summary>Streams the result of each non-empty poll. The stream disposes a result when the next is
    /// requested.</summary>
    /// <exception cref="KafkaException">See <see cref="KafkaConsumer.PollAsync"/>.</exception>
    /// <exception cref="InvalidOperationException">Nothing is subscribed or assigned, or another stream is open.
    /// </exception>
    public static async IAsyncEnumerable<FetchedRecords> ReadBatchesAsync(
        this KafkaConsumer consumer, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        using ExclusiveUse.Scope stream = consumer.BeginStream();
        while (true)
        {
            using FetchedRecords fetched = await consumer.PollAsync(PollTime, cancellation);
            if (fetched.Partitions.Count > 0)
            {
                yield return fetched;
            }
        }
    }

    /// <summary>Streams single records. The position follows the last yielded record, so unread records are neither
    /// committed nor lost when the caller stops.</summary>
    /// <exception cref="KafkaException">See <see cref="KafkaConsumer.PollAsync"/>.</exception>
    /// <exception cref="InvalidOperationException">Nothing is subscribed or assigned, or another stream is open.
    /// </exception>
    public static IAsyncEnumerable<ConsumerRecord> ReadAsync(
        this KafkaConsumer consumer, CancellationToken cancellation = default) =>
        ReadRecordsAsync(consumer, PollTime, repeats: true, cancellation);

    /// <summary>Streams the records of one poll like <see cref="ReadAsync"/>, and then ends.</summary>
    public static IAsyncEnumerable<ConsumerRecord> ReadOnePollAsync(
        this KafkaConsumer consumer, TimeSpan timeout, CancellationToken cancellation = default) =>
        ReadRecordsAsync(consumer, timeout, repeats: false, cancellation);

    private static async IAsyncEnumerable<ConsumerRecord> ReadRecordsAsync(
        KafkaConsumer consumer, TimeSpan timeout, bool repeats, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using ExclusiveUse.Scope stream = consumer.BeginStream();
        do
        {
            using FetchedRecords fetched = await consumer.PollAsync(timeout, cancellation);
            RecordCursor handing = new(fetched);
            try
            {
                while (handing.Next() is { } record)
                {
                    yield return record;
                    cancellation.ThrowIfCancellationRequested();
                }
            }
            finally
            {
                handing.RewindUnread();
            }
        }
        while (repeats);
    }
}
