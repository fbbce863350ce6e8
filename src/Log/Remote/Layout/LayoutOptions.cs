namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The names and the form of a cluster's objects. The default is the plain form without a prefix.</summary>
/// <remarks>They decide only how a segment is written. Its manifest decides how it is read.</remarks>
public sealed record LayoutOptions
{
    /// <summary>The limit for a chunk, because a compressed or encrypted one is in memory as a whole.</summary>
    public const int MaxChunkBytes = 256 * 1024 * 1024;

    /// <summary>The text before every key. No slash is added to it.</summary>
    public string KeyPrefix { get; init; } = "";

    /// <summary>The size of the pieces that are encrypted one by one, from 1 to <see cref="MaxChunkBytes"/>.</summary>
    public int ChunkBytes { get; init; } = 4 * 1024 * 1024;

    /// <summary>The facts that the metadata of a new segment gets.</summary>
    public CustomFields CustomFields { get; init; }

    /// <summary>The keys of encrypted segments, or null.</summary>
    public IKeyRing? Keys { get; init; }
}
