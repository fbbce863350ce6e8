using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The form of a segment's objects, as its <c>.rsm-manifest</c> gives it.</summary>
/// <param name="Indexes">The place of each <see cref="IndexKind"/>. An absent index has the size 0.</param>
/// <param name="SegmentId">Null in the manifests of early versions of the plugin.</param>
internal sealed record Manifest(
    ChunkMap Chunks, IndexPlace[] Indexes, bool IsCompressed, Encryption? Encryption, Uuid? SegmentId);

/// <summary>A range of the <c>.indexes</c> object.</summary>
internal sealed record IndexPlace(int Position, int Size);

/// <summary>The data key of a segment, encrypted with a key pair, and the data that each chunk authenticates.</summary>
internal sealed record Encryption(string KeyId, byte[] WrappedKey, byte[] AssociatedData);
