namespace KRaftSharp.Log.Remote.Reading;

/// <summary>Loads the blocks that a reader of remote segments will need next, in parallel and across
/// segments.</summary>
/// <remarks>Each request to a store has a long latency, so a reader that loaded one block after the other would mostly
/// wait. When the reader reaches a block, the following blocks of its window begin to load. The window widens each time
/// that such a block arrives late. A <see cref="ReadRun"/> is the window of one reader, and <see cref="AheadShares"/>
/// divides the memory among the runs. See docs/internals/tiering.md.</remarks>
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
