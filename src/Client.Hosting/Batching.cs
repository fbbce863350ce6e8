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
    public static IEnumerable<ArraySegment<ConsumerRecord>> Split(ArraySegment<ConsumerRecord> batch, Exception error)
    {
        // In an outage every part would fail, so the first record alone waits for its end.
        ConsumerRecord? alone =
            (error as RecordDeserializationException)?.Record ?? (Outages.Include(error) ? batch[0] : null);
        int index = batch.TakeWhile(record => !ReferenceEquals(record, alone)).Count();
        ArraySegment<ConsumerRecord>[] parts = index < batch.Count
            ? [batch[..index], batch.Slice(index, 1), batch[(index + 1)..]]
            : [batch[..(batch.Count / 2)], batch[(batch.Count / 2)..]];
        return parts.Where(part => part.Count > 0);
    }
}
