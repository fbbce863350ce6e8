using KRaftSharp.Client;

namespace KRaftSharp.Operations;

/// <summary>Translates a group's committed offset from an original topic to its copy in another cluster.</summary>
public static class CopiedOffsets
{
    /// <summary>Returns the offset for a copy that ends at <paramref name="end"/>.</summary>
    /// <remarks>An offset beyond the end is lowered, because a consumer would otherwise reset its position. The
    /// original's leader epoch is dropped, because a Java consumer would wait for the copy to reach that epoch
    /// (KIP-320).</remarks>
    public static OffsetAndMetadata Of(OffsetAndMetadata original, long end) =>
        new(Math.Min(original.Offset, end), original.Metadata);
}
