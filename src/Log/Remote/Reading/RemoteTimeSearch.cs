using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>Finds records by time between the log start and the local start.</summary>
/// <remarks>A segment's highest time can be that of a record below the log start, or of one that an unclean election
/// has replaced. So a segment without a match never ends a search.</remarks>
internal sealed class RemoteTimeSearch(RemoteLineage lineage)
{
    private const int ChunkBytes = 256 * 1024;

    // The index usually leads close to the record. A longer scan is worth a read-ahead.
    private const int BriefChunks = 4;

    /// <summary>Finds the first record whose timestamp is at least the one given.</summary>
    public async Task<TimestampedOffset?> FindFirstAsync(long timestampMs)
    {
        foreach (RemoteRange range in Ranges())
        {
            if (range.Segment.MaxTimestampMs >= timestampMs && await FindFirstAsync(range, timestampMs) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    /// <summary>Finds the first record with the highest timestamp.</summary>
    /// <param name="best">The result of the local log.</param>
    public async Task<TimestampedOffset?> FindMaxAsync(TimestampedOffset? best)
    {
        HashSet<Uuid> searched = [];
        while (Candidate(best, searched) is { } range)
        {
            searched.Add(range.Segment.Id);
            TimestampedOffset? found = await FindFirstAsync(range, range.Segment.MaxTimestampMs);
            if (found is null && await MaxTimestampAsync(range) is >= 0 and long highestMs)
            {
                found = await FindFirstAsync(range, highestMs);
            }

            best = found is { } candidate && Overrides(candidate, best) ? candidate : best;
        }

        return best;
    }

    /// <summary>Returns the first range with the highest time among those that can still override a result.</summary>
    private RemoteRange? Candidate(TimestampedOffset? best, HashSet<Uuid> searched)
    {
        RemoteRange? candidate = null;
        foreach (RemoteRange range in Ranges())
        {
            TimestampedOffset claimed = new(range.Segment.MaxTimestampMs, range.StartOffset, 0);
            if (Overrides(claimed, best) && !searched.Contains(range.Segment.Id))
            {
                (candidate, best) = (range, claimed);
            }
        }

        return candidate;
    }

    private static bool Overrides(TimestampedOffset candidate, TimestampedOffset? best) => best is not { } known
        ? candidate.TimestampMs > RecordBatchLayout.NoTimestamp
        : candidate.TimestampMs > known.TimestampMs
            || (candidate.TimestampMs == known.TimestampMs && candidate.Offset < known.Offset);

    private static TimestampedOffset? FindFirst(RemoteRecords chunk, long timestampMs)
    {
        foreach (RecordBatchView batch in new RecordBatchEnumerator(chunk.Records.Span))
        {
            if (batch.MaxTimestamp >= timestampMs
                && TimestampSearch.FindFirst(batch, timestampMs, chunk.StartOffset) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    private static long MaxTimestamp(RemoteRecords chunk)
    {
        long highestMs = RecordBatchLayout.NoTimestamp;
        foreach (RecordBatchView batch in new RecordBatchEnumerator(chunk.Records.Span))
        {
            if (batch.BaseOffset >= chunk.StartOffset)
            {
                highestMs = Math.Max(highestMs, batch.MaxTimestamp);
                continue;
            }

            // The log starts inside this batch.
            while (TimestampSearch.FindFirst(batch, highestMs + 1, chunk.StartOffset) is { } later)
            {
                highestMs = later.TimestampMs;
            }
        }

        return highestMs;
    }

    private IEnumerable<RemoteRange> Ranges()
    {
        long localStart = lineage.Log.LocalStartOffset;
        foreach (RemoteRange range in lineage.Ranges(lineage.Log.LogStartOffset, localStart))
        {
            yield return range with { EndOffset = Math.Min(range.EndOffset, localStart - 1) };
        }
    }

    private async Task<TimestampedOffset?> FindFirstAsync(RemoteRange range, long timestampMs)
    {
        RemoteSegmentReader reader = await lineage.OpenAsync(range.Segment);
        long next = await SkipOlderAsync(reader, range, timestampMs);
        for (int chunks = 0; next <= range.EndOffset; chunks++)
        {
            using RemoteRecords chunk =
                await reader.ReadAsync(next, range.EndOffset + 1, ChunkBytes, isBrief: chunks < BriefChunks);
            if (FindFirst(chunk, timestampMs) is { } found)
            {
                return found;
            }

            next = chunk.NextOffset;
        }

        return null;
    }

    private async Task<long> MaxTimestampAsync(RemoteRange range)
    {
        RemoteSegmentReader reader = await lineage.OpenAsync(range.Segment);
        long highestMs = RecordBatchLayout.NoTimestamp;
        for (long next = range.StartOffset; next <= range.EndOffset;)
        {
            using RemoteRecords chunk = await reader.ReadAsync(next, range.EndOffset + 1, ChunkBytes, isBrief: false);
            (highestMs, next) = (Math.Max(highestMs, MaxTimestamp(chunk)), chunk.NextOffset);
        }

        return highestMs;
    }

    /// <summary>Returns the offset after the batches that the time index shows to be older.</summary>
    private async Task<long> SkipOlderAsync(RemoteSegmentReader reader, RemoteRange range, long timestampMs)
    {
        RemoteSegment segment = range.Segment;
        byte[] index = await lineage.Services.IndexOfAsync(reader.Open, IndexKind.Timestamp, lineage.Cancellation);
        if (SparseIndex.EntryBelowTime(index, segment.StartOffset, timestampMs) is not var (indexedMs, offset)
            || offset < range.StartOffset)
        {
            return range.StartOffset;
        }

        if (offset <= segment.EndOffset)
        {
            using RemoteRecords named = await reader.ReadAsync(offset, offset + 1, maxBytes: 0, isBrief: true);
            if (RecordBatchView.TryParse(named.Records.Span, out var batch) && batch.MaxTimestamp == indexedMs)
            {
                return batch.NextOffset;
            }
        }

        lineage.Services.ReportBadIndex(reader.Open, $"its time index has a wrong entry for offset {offset}");
        return range.StartOffset;
    }
}
