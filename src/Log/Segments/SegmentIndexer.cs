using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Segments;

/// <summary>Builds the offset and time index of a closed segment again, in memory.</summary>
internal sealed class SegmentIndexer(IStorage storage, LogSegment segment, int intervalBytes)
{
    // It only collects entries, and owns no file.
    private LogSegment Entries => field ??= Create();

    public void Add(in BatchInfo batch, int position) => Entries.IndexBatch(batch, position, intervalBytes);

    public (byte[] Offsets, byte[] Times) Finish()
    {
        Entries.AddFinalTimeEntry();
        return (Entries.Offsets.File.ToBytes(), Entries.Times.File.ToBytes());
    }

    private LogSegment Create()
    {
        LogSegment entries = new(storage, "", segment.BaseOffset, segment.File, createdMs: 0);
        entries.DetachIndexes(like: segment);
        return entries;
    }
}
