using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>The position of a batch, and the offset at which it starts unless there is a gap before it.</summary>
internal readonly record struct BatchPlace(int Position, long Offset)
{
    public BatchPlace After(in BatchHeader batch) => new(Position + batch.SizeBytes, batch.LastOffset + 1);
}

/// <summary>Checks the batches that were read from an object store, before a consumer or a restore gets them.</summary>
internal static class BatchCheck
{
    /// <summary>Returns the place after the leading batches that are whole and sound.</summary>
    /// <param name="bytes">Start at the place. They hold the first batch and the header after it.</param>
    /// <param name="maxBytes">Only the first batch may exceed it.</param>
    /// <param name="isAtEnd">True if the segment has no further batch below the end offset.</param>
    /// <param name="damage">The fault of the batch at the returned place, or null.</param>
    public static BatchPlace SoundEnd(
        ReadOnlySpan<byte> bytes, BatchPlace start, RemoteSegment segment, long endOffset, int maxBytes,
        out bool isAtEnd, out string? damage)
    {
        (isAtEnd, damage) = (false, null);
        BatchPlace place = start;
        for (int length = 0; place.Position < segment.SizeBytes; length = place.Position - start.Position)
        {
            ReadOnlySpan<byte> rest = bytes[length..];
            if (BatchHeader.Parse(rest, place.Position, segment) is not { } batch)
            {
                damage = length == 0 ? "is not valid" : null;
                return place;
            }

            bool needsNext = batch.BaseOffset != place.Offset && place.Position + batch.SizeBytes < segment.SizeBytes;
            if (length > 0 && (batch.SizeBytes > maxBytes - length
                || batch.SizeBytes > rest.Length - (needsNext ? RecordBatchLayout.HeaderSize : 0)))
            {
                return place;
            }

            damage = DamageOf(rest, batch, place, segment);
            if (damage is not null || batch.BaseOffset >= endOffset)
            {
                isAtEnd = damage is null;
                return place;
            }

            place = place.After(batch);
        }

        isAtEnd = true;
        return place;
    }

    /// <summary>Applies <see cref="BatchOrder"/> to a batch of a remote segment.</summary>
    public static OrderVerdict Judge(
        in BatchHeader batch, BatchPlace place, RemoteSegment segment, long? next, bool isStart) =>
        BatchOrder.Judge(place.Offset, batch.BaseOffset, batch.LastOffset, segment.EndOffset + 1, next, isStart);

    private static string? DamageOf(
        ReadOnlySpan<byte> bytes, in BatchHeader batch, BatchPlace place, RemoteSegment segment)
    {
        if (!RecordBatchView.TryParse(bytes, out RecordBatchView view) || !view.IsCrcValid())
        {
            return "has a wrong checksum";
        }

        BatchPlace after = place.After(batch);
        long? next = after.Position == segment.SizeBytes
            ? segment.EndOffset + 1
            : BatchOrder.BaseOffsetOf(bytes[batch.SizeBytes..]);

        // A replica that started inside a batch has the whole batch at the start of its segment. If a gap follows
        // that batch, its offset has shrunk.
        bool isStart = place.Position == 0 && next == after.Offset;
        return Judge(batch, place, segment, next, isStart) == OrderVerdict.Sound
            ? null
            : $"has the offsets {batch.BaseOffset} to {batch.LastOffset}, which are out of order";
    }
}
