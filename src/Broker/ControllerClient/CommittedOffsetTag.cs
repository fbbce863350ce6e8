using System.Buffers.Binary;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.ControllerClient;

/// <summary>The committed end of the metadata log, as a tagged field of an Envelope response.</summary>
/// <remarks>Apache Kafka ignores the field and does not send it.</remarks>
internal static class CommittedOffsetTag
{
    /// <summary>Far above Kafka's tags, which count from 0.</summary>
    private const int Tag = 10_000;

    /// <summary>Returns null if the fields hold no offset.</summary>
    public static long? Read(TaggedFields? fields)
    {
        ReadOnlySpan<byte> bytes = TaggedFields.DataOf(fields, Tag);
        return bytes.Length == sizeof(long) ? BinaryPrimitives.ReadInt64BigEndian(bytes) : null;
    }

    public static TaggedFields ToFields(long endOffset)
    {
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, endOffset);
        return new TaggedFields { { Tag, bytes } };
    }
}
