using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>Reads the checked batches of a remote segment from its start, without its indexes.</summary>
/// <param name="endOffset">The first offset that is not wanted.</param>
/// <param name="buffer">The room for one read. Only a larger batch gets its own.</param>
public sealed class RemoteWalk(StoredSegment stored, long endOffset, byte[] buffer)
{
    private BatchPlace _place = new(0, stored.Segment.StartOffset);
    private int _damagedBytes;

    /// <summary>The position of the next batch in the segment.</summary>
    public int Position => _place.Position;

    public bool IsAtEnd { get; private set; }

    /// <summary>Returns the next batches, which are valid until the next call.</summary>
    /// <exception cref="ObjectStoreException">The store failed, or the next batch is damaged.</exception>
    public async Task<ReadOnlyMemory<byte>> NextAsync(CancellationToken cancellation)
    {
        _damagedBytes = 0;
        int rest = stored.Segment.SizeBytes - Position;
        Memory<byte> bytes = buffer.AsMemory(0, Math.Min(buffer.Length, rest));
        await stored.ReadUnalignedAsync(Position, bytes, cancellation);
        int firstBytes = BatchHeader.Parse(bytes.Span, Position, stored.Segment)?.SizeBytes ?? 0;
        long needed = Math.Min((long)firstBytes + RecordBatchLayout.HeaderSize, rest);
        if (needed > bytes.Length)
        {
            bytes = new byte[needed];
            await stored.ReadUnalignedAsync(Position, bytes, cancellation);
        }

        BatchPlace end = BatchCheck.SoundEnd(
            bytes.Span, _place, stored.Segment, endOffset, bytes.Length, out bool isAtEnd, out string? damage);
        if (end == _place && damage is not null)
        {
            _damagedBytes = firstBytes;
            throw stored.Damaged(ObjectNames.Log, $"the batch at position {Position} {damage}");
        }

        bytes = bytes[..(end.Position - Position)];
        (_place, IsAtEnd) = (end, isAtEnd);
        return bytes;
    }

    /// <summary>Passes the batch at which the last call failed. Returns false if its end is unknown.</summary>
    public bool TrySkipDamage()
    {
        _place = _place with { Position = Position + _damagedBytes };
        return _damagedBytes > 0;
    }
}
