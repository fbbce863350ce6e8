using System.Buffers.Binary;

namespace KRaftSharp.Protocol;

/// <summary>The tagged fields that tell a reset or a copy of offsets from consumption. Apache Kafka ignores them.
/// </summary>
public static class OffsetTags
{
    /// <summary>Far above Kafka's tags, which count from 0.</summary>
    private const int Tag = 10_000;

    private const int CopyTag = 10_001;

    private const int ActivityBytes = 3 * sizeof(long);

    /// <summary>Marks an OffsetCommit as a reset, or asks OffsetFetch for each partition's activity.</summary>
    public static TaggedFields Flag() => new() { { Tag, new byte[] { 1 } } };

    public static bool HasFlag(TaggedFields? request) => TaggedFields.DataOf(request, Tag) is [1];

    /// <summary>Marks an OffsetCommit, and the record that it becomes, as a mirror's copy from another cluster.
    /// </summary>
    public static TaggedFields CopyFlag() => new() { { CopyTag, new byte[] { 1 } } };

    public static bool IsCopy(TaggedFields? fields) =>
        fields is not null && TaggedFields.DataOf(fields, CopyTag) is [1];

    public static TaggedFields ToFields(OffsetActivity activity)
    {
        byte[] bytes = new byte[ActivityBytes];
        BinaryPrimitives.WriteInt64BigEndian(bytes, activity.CommitMs);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(8), activity.MovedMs);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(16), activity.Consumed);
        return new TaggedFields { { Tag, bytes } };
    }

    /// <summary>Returns null for a partition in the response of Apache Kafka or an older release.</summary>
    public static OffsetActivity? ActivityOf(TaggedFields? partition) =>
        TaggedFields.DataOf(partition, Tag) is { Length: >= ActivityBytes } bytes
            ? new OffsetActivity(
                BinaryPrimitives.ReadInt64BigEndian(bytes), BinaryPrimitives.ReadInt64BigEndian(bytes[8..]),
                BinaryPrimitives.ReadInt64BigEndian(bytes[16..]))
            : null;
}

/// <summary>The commits of a group in one partition, as its coordinator has seen them.</summary>
/// <param name="CommitMs">The time of the last commit.</param>
/// <param name="MovedMs">The time of the last commit that changed the offset.</param>
/// <param name="Consumed">A counter of the offsets that consumers have passed. A reset does not raise it.</param>
public readonly record struct OffsetActivity(long CommitMs, long MovedMs, long Consumed);
