using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Log;

namespace KRaftSharp.Server.Admin.Search.Scanning;

/// <summary>Runs one round of a search on a log of this node.</summary>
internal static class LocalScan
{
    // Chunks start small, because a page needs few records, and grow to a size that fits the CPU's cache.
    private const int FirstChunkBytes = 16 * 1024;
    private const int MaxChunkBytes = 256 * 1024;
    private const int ChunksPerTurn = 16;

    /// <param name="hasTime">Returns false when the round must end.</param>
    /// <exception cref="IOException">The log cannot be read.</exception>
    public static async Task<ScanResult> RunAsync(
        PartitionReader records, ScanOptions options, ScanRange range, ScanPool pool, Func<bool> hasTime,
        CancellationToken cancellation)
    {
        PartitionScan scan = new(
            options, range, OffsetAt(options.StartMs) ?? records.StartOffset,
            OffsetAt(options.EndMs) ?? records.EndOffset);
        ScanResult result = scan.Result;
        if (scan.IsDone)
        {
            return result;
        }

        using LogScan reader = records.Scan(result.From, result.To, options.IsBackward);
        Func<long, long, bool> isAborted = reader.IsAborted;
        long total = result.To - result.From;
        int chunkBytes = FirstChunkBytes;
        await pool.RunAsync(options.Owner, Step, cancellation);
        result.RemainingBytes = records.EstimateBytes(result.From, result.To);
        return result;

        long? OffsetAt(long? timeMs) =>
            range.IsFirst && timeMs is { } ms ? records.FindOffset(ms)?.Offset ?? records.EndOffset : null;

        bool Continues() => !scan.IsDone && (hasTime() || result.To - result.From == total);

        bool Step(ScanThread thread)
        {
            for (int i = 0; i < ChunksPerTurn && Continues(); i++)
            {
                if (!reader.TryRead(thread.Chunk, chunkBytes))
                {
                    scan.Pass(result.From, result.To);
                    break;
                }

                scan.Scan(thread.Chunk.WrittenSpan, isAborted, thread);
                chunkBytes = Math.Min(4 * chunkBytes, MaxChunkBytes);
            }

            return Continues();
        }
    }
}
