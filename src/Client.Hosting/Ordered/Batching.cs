using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>The handler and the limits of a service that takes batches.</summary>
/// <param name="Time">The clock of <see cref="MaxWait"/>.</param>
internal sealed record Batching(
    Func<IReadOnlyList<ConsumerRecord>, CancellationToken, ValueTask> Handle, ResilientConsumerOptions Options,
    TimeProvider Time)
{
    public int MaxSize => Options.MaxBatchSize ?? 100;

    public TimeSpan MaxWait => Options.MaxBatchWait ?? TimeSpan.FromMilliseconds(100);

    /// <summary>Divides a failed batch into smaller ones, in order. Only a record that fails alone is blamed.</summary>
    /// <param name="isWhole">False for a part of a batch that has failed before.</param>
    public static IEnumerable<ArraySegment<ConsumerRecord>> Split(
        ArraySegment<ConsumerRecord> batch, Exception error, bool isWhole)
    {
        // In an outage every part would fail, so only the first record is split off, and waits for the end of the
        // outage. If the rest then fails too, it may have a bad record, which halving finds sooner. So a part needs a
        // stronger sign of an outage than a whole batch.
        bool isOutage = Outages.SignOf(error) >= (isWhole ? OutageSign.Likely : OutageSign.Certain);
        return Split(batch, (error as RecordDeserializationException)?.Record ?? (isOutage ? batch[0] : null));
    }

    /// <summary>Divides a batch around one of its records, or else into halves.</summary>
    public static IEnumerable<ArraySegment<ConsumerRecord>> Split(
        ArraySegment<ConsumerRecord> batch, ConsumerRecord? alone)
    {
        int index = batch.TakeWhile(record => !ReferenceEquals(record, alone)).Count();
        ArraySegment<ConsumerRecord>[] parts = index < batch.Count
            ? [batch[..index], batch.Slice(index, 1), batch[(index + 1)..]]
            : [batch[..(batch.Count / 2)], batch[(batch.Count / 2)..]];
        return parts.Where(part => part.Count > 0);
    }
}
