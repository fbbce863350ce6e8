using System.Buffers.Binary;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;
using static KRaftSharp.Protocol.Records.RecordBatchLayout;

namespace KRaftSharp.Log.Segments;

/// <summary>Finds records in the message formats 0 and 1, which recovery would cut off as damage.</summary>
/// <remarks>Only a message with a valid checksum counts, so damage cannot keep a node from starting.</remarks>
internal static class OldFormats
{
    // Above Kafka's default limit for a request. It bounds the memory that a damaged length can ask for.
    private const int MaxMessageBytes = 256 << 20;

    /// <summary>Checks the first message of each segment of a log, and changes no file.</summary>
    /// <exception cref="InvalidDataException">One has an old format.</exception>
    public static void ThrowIfIn(IStorage storage, string directory, TopicPartition partition)
    {
        foreach (long baseOffset in SegmentFiles.BaseOffsets(storage, directory))
        {
            using IStorageFile file = storage.Open(
                SegmentFiles.Path(directory, baseOffset, SegmentFiles.Log), StorageOpenMode.Read);
            ThrowIfAt(file, 0, partition);
        }
    }

    /// <exception cref="InvalidDataException">A message of an old format starts at the position.</exception>
    public static void ThrowIfAt(IStorageFile file, long position, TopicPartition partition)
    {
        Span<byte> start = stackalloc byte[SizeUpToMagic];
        if (file.Read(start, position) < start.Length || start[MagicAt] >= CurrentMagic
            || BinaryPrimitives.ReadInt32BigEndian(start[LengthAt..]) is not (>= MinLength and int length)
            || length > Math.Min(MaxMessageBytes, file.Length - position - LogOverhead))
        {
            return;
        }

        byte[] message = new byte[LogOverhead + length];
        if (file.Read(message, position) == message.Length && LegacyMessage.IsCrcValid(message))
        {
            throw new InvalidDataException($"{partition} has records in message format {start[MagicAt]}, and this "
                + $"node reads only format 2. They are unchanged in {file.Path}. Start Apache Kafka on this node "
                + "again. Then copy the records to a new topic and delete the old one, or wait until retention has "
                + "deleted them.");
        }
    }
}
