using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Log;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Server.Admin.Search.Scanning;

/// <summary>Runs one round of a search (see <c>SearchRun</c>) on a log of this node, on its disk and in tiered
/// storage.</summary>
internal sealed class LocalScan(
    PartitionReader records, ScanOptions options, PartitionScan scan, ScanPool pool, Func<bool> hasTime,
    CancellationToken cancellation)
{
    // Chunks start small, because a page needs few records, and grow to a size that fits the CPU's cache.
    private const int FirstChunkBytes = 16 * 1024;
    private const int MaxChunkBytes = 256 * 1024;
    private const int ChunksPerTurn = 16;
    private const int RemoteChunkBytes = 1024 * 1024;

    // Shorter than the time after which another node gives up on a round. After this timeout the download continues, so
    // that the next round can use it.
    private const int StoreTimeoutMs = 2000;
    private const int RemoteTurnWaitMs = 200;

    private readonly long _total = scan.Result.To - scan.Result.From;

    private ScanResult Result => scan.Result;

    private bool HasProgress => Result.To - Result.From < _total;

    private bool Continues => !scan.IsDone && (hasTime() || !HasProgress);

    private bool IsAtRemote => records.IsRemote(options.IsBackward ? Result.To - 1 : Result.From);

    /// <param name="hasTime">Returns false when the round must end.</param>
    /// <exception cref="IOException">The log cannot be read.</exception>
    /// <exception cref="RemoteReadException">Tiered storage fails, or is too slow.</exception>
    public static async Task<ScanResult> RunAsync(
        PartitionReader records, ScanOptions options, ScanRange range, ScanPool pool, Func<bool> hasTime,
        CancellationToken cancellation)
    {
        PartitionScan scan = new(
            options, range, await OffsetAtAsync(options.StartMs) ?? records.StartOffset,
            await OffsetAtAsync(options.EndMs) ?? records.EndOffset);
        if (!scan.IsDone)
        {
            await new LocalScan(records, options, scan, pool, hasTime, cancellation).RunAsync();
            scan.Result.RemainingBytes = records.EstimateBytes(scan.Result.From, scan.Result.To);
        }

        return scan.Result;

        async ValueTask<long?> OffsetAtAsync(long? timeMs) => range.IsFirst && timeMs is { } ms
            ? (await records.FindOffsetAsync(ms, StoreTimeoutMs))?.Offset ?? records.EndOffset
            : null;
    }

    private async Task RunAsync()
    {
        do
        {
            if (!IsAtRemote)
            {
                await ScanDiskAsync();
                continue;
            }

            if (!await pool.RemoteTurns.WaitAsync(RemoteTurnWaitMs, cancellation))
            {
                return;
            }

            try
            {
                await ScanRemoteAsync();
            }
            catch (RemoteReadException) when (HasProgress)
            {
                // The hits so far are kept. The next round meets the error again.
                return;
            }
            finally
            {
                pool.RemoteTurns.Release();
            }
        }
        while (Continues);
    }

    private async Task ScanDiskAsync()
    {
        using LogChunks reader = records.Scan(Result.From, Result.To, options.IsBackward);
        Func<long, long, bool> isAborted = reader.IsAborted;
        int chunkBytes = FirstChunkBytes;
        await pool.RunAsync(options.Owner, Step, cancellation);

        bool Step(ScanThreadState thread)
        {
            for (int i = 0; i < ChunksPerTurn && Continues; i++)
            {
                if (!reader.TryRead(thread.Chunk, chunkBytes))
                {
                    PassLocalEnd();
                    return false;
                }

                scan.Scan(thread.Chunk.WrittenSpan, isAborted, thread);
                chunkBytes = Math.Min(4 * chunkBytes, MaxChunkBytes);
            }

            return Continues;
        }
    }

    /// <summary>Passes the offsets that the disk has no batches for, except those that are in tiered storage.</summary>
    private void PassLocalEnd()
    {
        long start = Math.Max(Result.From, records.StartOffset);
        long localStart = records.LocalStartOffset;
        if (start >= localStart)
        {
            scan.Pass(Result.From, Result.To);
        }
        else
        {
            scan.Pass(Result.To > start ? localStart : Result.From, start);
        }
    }

    private async Task ScanRemoteAsync()
    {
        while (Continues && IsAtRemote)
        {
            using RemoteRecords chunk = await records.ReadRemoteAsync(
                Math.Max(Result.From, options.IsBackward ? records.StartOffset : 0),
                Math.Min(Result.To, records.LocalStartOffset), RemoteChunkBytes, options.IsBackward, StoreTimeoutMs);
            await pool.RunAsync(options.Owner, thread => Scan(chunk, thread), cancellation);
        }
    }

    private bool Scan(RemoteRecords chunk, ScanThreadState thread)
    {
        HashSet<long> aborted = FetchScan.AbortedIn(chunk.Records.Span, chunk.Aborted.Select(static one =>
            new FetchResponse.AbortedTransaction { ProducerId = one.ProducerId, FirstOffset = one.FirstOffset }));
        scan.Scan(chunk.Records.Span, (_, offset) => aborted.Contains(offset), thread);
        if (!scan.IsDone)
        {
            scan.Pass(chunk.StartOffset, chunk.NextOffset);
        }

        return false;
    }
}
