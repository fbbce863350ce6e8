namespace KRaftSharp.Log.Remote.Reading;

/// <summary>One read's access to the bytes of a remote segment. It keeps its latest block pinned. Not thread-safe.
/// </summary>
/// <param name="isBrief">True if the reader probably needs only a little: it gets small blocks and no read-ahead.
/// </param>
internal sealed class SegmentBytes(
    RemoteCache cache, OpenSegment segment, ReadAhead ahead, bool isBrief, CancellationToken cancellation)
    : IDisposable
{
    private const int SmallBlocksPerBlock = 4;

    private readonly List<PartKey> _visited = [];
    private CachedPart? _block;

    /// <summary>Copies bytes from a position on, and returns their number.</summary>
    /// <param name="minBytes">The bytes to wait for. The rest is copied only as far as it is loaded.</param>
    public async ValueTask<int> CopyAsync(int position, Memory<byte> target, int minBytes)
    {
        int done = 0;
        while (done < target.Length)
        {
            int at = position + done;
            if (_block?.Source.Key is not { } key || at < key.Position || at - key.Position >= key.Length)
            {
                key = BlockAt(at, out bool isSmall);
                if (done >= minBytes && cache.IsLoaded(key) != true)
                {
                    break;
                }

                Pin(key, isSmall);
            }

            byte[] bytes = (byte[])await cache.ValueOfAsync(_block!, cancellation);
            int count = Math.Min(target.Length - done, key.Length - (at - key.Position));
            bytes.AsSpan(at - key.Position, count).CopyTo(target.Span[done..]);
            done += count;
        }

        return done;
    }

    /// <summary>Gives up the visited blocks that lie wholly behind the reader's new position.</summary>
    public void Pass(int position)
    {
        Dispose();
        foreach (PartKey block in _visited)
        {
            if (ahead.IsBackward ? block.Position > position : block.Position + block.Length <= position)
            {
                cache.Pass(block);
            }
        }
    }

    public void Dispose()
    {
        if (_block is { } block)
        {
            _block = null;
            cache.Release(block);
        }
    }

    private PartKey BlockAt(int position, out bool isSmall)
    {
        PartKey whole = segment.BlockAt(position, cache.BlockBytes);
        isSmall = (isBrief || cache.IsCrowded) && cache.IsLoaded(whole) is null;
        return isSmall ? segment.BlockAt(position, cache.BlockBytes / SmallBlocksPerBlock) : whole;
    }

    private void Pin(PartKey key, bool isSmall)
    {
        Dispose();
        _block = cache.Pin(segment.SourceOf(key), out bool isFirstUse);
        _visited.Add(key);
        if (isFirstUse && !isSmall)
        {
            ahead.Follow(segment, _block);
        }
    }
}
