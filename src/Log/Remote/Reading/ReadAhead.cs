namespace KRaftSharp.Log.Remote.Reading;

/// <summary>Loads the blocks that a reader will need next, side by side and across segments.</summary>
/// <param name="following">Returns the segments that the reader visits after one.</param>
internal sealed class ReadAhead(
    RemoteServices services, Func<RemoteSegment, IEnumerable<RemoteSegment>> following, bool isBackward)
{
    public bool IsBackward => isBackward;

    /// <summary>Fills the window after a block that a reader has just reached.</summary>
    public void Follow(OpenSegment segment, CachedPart block)
    {
        ReadRun run = block.Run ?? new ReadRun();
        if (block.Run is not null && services.Cache.IsLate(block))
        {
            run.Widen();
        }

        int left = Load(segment, PositionAfter(block.Source.Key), run.Window, run);
        if (left == 0)
        {
            return;
        }

        foreach (RemoteSegment next in following(segment.Segment))
        {
            _ = LoadAsync(next, left, run);
            left -= 1 + (Math.Max(0, next.SizeBytes - 1) / services.BlockBytes);
            if (left <= 0)
            {
                return;
            }
        }
    }

    private int PositionAfter(PartKey block) => isBackward ? block.Position - 1 : block.Position + block.Length;

    /// <summary>Returns the number of blocks that are left for the following segments.</summary>
    private int Load(OpenSegment segment, int position, int count, ReadRun run)
    {
        for (; count > 0 && position >= 0 && position < segment.Segment.SizeBytes; count--)
        {
            PartKey block = segment.BlockAt(position, services.BlockBytes);
            if (!services.Cache.TryLoadAhead(segment.SourceOf(block), run))
            {
                return 0;
            }

            position = PositionAfter(block);
        }

        return count;
    }

    private async Task LoadAsync(RemoteSegment segment, int count, ReadRun run)
    {
        try
        {
            Load(await services.OpenAsync(segment, default), isBackward ? segment.SizeBytes - 1 : 0, count, run);
        }
        catch (ObjectStoreException)
        {
            // The reader meets this error itself if it comes that far.
        }
    }
}
