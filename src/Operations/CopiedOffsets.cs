using KRaftSharp.Client;

namespace KRaftSharp.Operations;

/// <summary>The committed offsets that a group takes along to the copy of its topics.</summary>
public static class CopiedOffsets
{
    /// <summary>Returns the offset for a copy that ends at <paramref name="end"/>. Beyond the end, a consumer would
    /// reset its position. With the original's leader epoch, a Java consumer would wait for that epoch (KIP-320).
    /// </summary>
    public static OffsetAndMetadata Of(OffsetAndMetadata original, long end) =>
        new(Math.Min(original.Offset, end), original.Metadata);
}
