namespace KRaftSharp.Log.Remote.Reading;

/// <summary>Divides the memory for <c>ReadAhead</c> among the readers, each of which has a <c>ReadRun</c>. Not
/// thread-safe.</summary>
/// <remarks>A run may take all memory that is free. When none is left, it takes blocks from the largest run, until both
/// have about the same.</remarks>
internal sealed class AheadShares(long limitBytes)
{
    private readonly List<ReadRun> _runs = [];
    private long _bytes;

    public bool HasRoomFor(long bytes) => _bytes + bytes <= limitBytes;

    public void Add(CachedPart block)
    {
        ReadRun run = block.Run!;
        if (run.Blocks.Count == 0)
        {
            _runs.Add(run);
        }

        run.Blocks.Add(block);
        run.Bytes += block.Source.Bytes;
        _bytes += block.Source.Bytes;
    }

    public void Remove(CachedPart part)
    {
        if (part.Run is not { } run || !run.Blocks.Remove(part))
        {
            return;
        }

        run.Bytes -= part.Source.Bytes;
        _bytes -= part.Source.Bytes;
        if (run.Blocks.Count == 0)
        {
            _runs.Remove(run);
        }
    }

    /// <summary>Returns the farthest loaded block of the largest run that has one, and at least a size.</summary>
    public CachedPart? FarthestBlock(long minRunBytes)
    {
        CachedPart? found = null;
        foreach (ReadRun run in _runs)
        {
            if (run.Bytes >= minRunBytes && run.Blocks.FindLast(static block => block.IsDone) is { } block)
            {
                (found, minRunBytes) = (block, run.Bytes + 1);
            }
        }

        return found;
    }
}
