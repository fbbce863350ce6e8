using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Segments;

/// <summary>Builds the offset and time index of a closed segment again, in memory.</summary>
internal sealed class SegmentIndexer(IStorage storage, LogSegment segment, int intervalBytes)
{
    // It only collects entries, and owns no file.
    private LogSegment Entries => field ??= new(storage, "", segment.BaseOffset, segment.File, segment.CreatedMs);

    public void Add(in BatchInfo batch, int position) => Entries.IndexBatch(batch, position, intervalBytes);

    public (byte[] Offsets, byte[] Times) Finish()
    {
        Entries.AddFinalTimeEntry();
        return (Entries.Offsets.File.ToBytes(), Entries.Times.File.ToBytes());
    }
}
