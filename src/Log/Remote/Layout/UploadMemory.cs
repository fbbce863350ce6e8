namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The shares of the heap limit that uploads to an object store may take.</summary>
public static class UploadMemory
{
    // The memory for one upload. The indexes of 1 GiB of small batches take 5 MiB, and an upload holds them twice: one
    // by one, and joined into one object. It reads the records in slices.
    private const long BytesPerSegment = 12 << 20;
    private const long MaxPartsBytes = 64 << 20;

    /// <summary>Returns the number of segments that may be uploaded at a time.</summary>
    /// <param name="heapBytes">Null for no limit.</param>
    public static int MaxSegments(long? heapBytes, LayoutOptions layout)
    {
        long each = BytesPerSegment + (layout.Keys?.ActiveId is null ? 0 : layout.ChunkBytes);
        return (int)Math.Clamp((heapBytes ?? long.MaxValue) / 8 / each, 1, int.MaxValue);
    }

    /// <summary>Returns the number of parts that all uploads to a cloud may hold. Two let one be read while the other
    /// is sent.</summary>
    public static int MaxParts(long heapBytes, int partBytes) =>
        (int)Math.Clamp(Math.Min(MaxPartsBytes, heapBytes / 16) / partBytes, 2, 16);
}
