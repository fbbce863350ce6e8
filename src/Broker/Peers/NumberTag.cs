using System.Buffers.Binary;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Peers;

/// <summary>A number as a tagged field of one of Kafka's messages.</summary>
/// <remarks>Apache Kafka ignores the field and does not send it.</remarks>
/// <param name="tag">Far above Kafka's tags, which count from 0.</param>
internal readonly struct NumberTag(int tag)
{
    /// <summary>The committed end of the metadata log, in an Envelope response.</summary>
    public static NumberTag CommittedOffset => new(10_000);

    /// <summary>The size of a directory's stray logs, in a DescribeLogDirs response. A request asks for it with any
    /// number.</summary>
    public static NumberTag StrayBytes => new(10_001);

    /// <summary>Returns null if the fields hold no such number.</summary>
    public long? Read(TaggedFields? fields)
    {
        ReadOnlySpan<byte> bytes = TaggedFields.DataOf(fields, tag);
        return bytes.Length == sizeof(long) ? BinaryPrimitives.ReadInt64BigEndian(bytes) : null;
    }

    public TaggedFields ToFields(long number)
    {
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return new TaggedFields { { tag, bytes } };
    }
}
