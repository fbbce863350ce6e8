using System.Buffers.Binary;
using static KRaftSharp.Protocol.Records.RecordBatchLayout;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>The header fields of a remote batch that its checksum does not cover, or that locate it.</summary>
internal readonly record struct BatchHeader(long BaseOffset, long LastOffset, int SizeBytes)
{
    /// <summary>Returns null if the bytes at a position cannot start a batch of this segment.</summary>
    public static BatchHeader? Parse(ReadOnlySpan<byte> bytes, int position, RemoteSegment segment)
    {
        if (bytes.Length < HeaderSize)
        {
            return null;
        }

        long first = BinaryPrimitives.ReadInt64BigEndian(bytes);
        long size = LogOverhead + (long)BinaryPrimitives.ReadInt32BigEndian(bytes[LengthAt..]);
        int epoch = BinaryPrimitives.ReadInt32BigEndian(bytes[PartitionLeaderEpochAt..]);
        int delta = BinaryPrimitives.ReadInt32BigEndian(bytes[LastOffsetDeltaAt..]);
        bool isValid = bytes[MagicAt] == CurrentMagic && size >= HeaderSize && size <= segment.SizeBytes - position
            && delta >= 0 && first >= segment.StartOffset - delta && first <= segment.EndOffset - delta
            && epoch >= NoPartitionLeaderEpoch && (segment.Epochs is not [.., var last] || epoch <= last.Epoch);
        return isValid ? new BatchHeader(first, first + delta, (int)size) : null;
    }
}
