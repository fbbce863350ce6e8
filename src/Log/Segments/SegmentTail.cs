using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Segments;

/// <summary>The bytes of a segment file from the start of a batch on.</summary>
/// <param name="BaseOffset">The first offset of that batch.</param>
internal sealed record SegmentTail(IStorageFile File, long Position, long End, long BaseOffset);
