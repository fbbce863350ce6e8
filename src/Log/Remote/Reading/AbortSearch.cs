using KRaftSharp.Log.Indexes;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>Collects the aborted transactions of remote records (KIP-1058).</summary>
/// <remarks>An abort is in the index of the segment with its marker, which can be a later one, or a local one.
/// </remarks>
internal sealed class AbortSearch
{
    private readonly List<AbortedTransaction> _found = [];
    private readonly RemoteRecords _records;

    // The producers whose transactions have no marker in the records, and no abort after them so far.
    private readonly HashSet<long> _undecided = [];
    private readonly bool _hasTransactions;

    private AbortSearch(RemoteRecords records)
    {
        _records = records;
        foreach (RecordBatchView batch in new RecordBatchEnumerator(records.Records.Span))
        {
            _hasTransactions |= batch.IsTransactional;
            if (batch.IsControl)
            {
                _undecided.Remove(batch.ProducerId);
            }
            else if (batch.IsTransactional)
            {
                _undecided.Add(batch.ProducerId);
            }
        }
    }

    public static async Task<IReadOnlyList<AbortedTransaction>> RunAsync(RemoteLineage lineage, RemoteRecords records)
    {
        AbortSearch search = new(records);
        if (search._hasTransactions)
        {
            await search.CollectAsync(lineage);
        }

        return search._found;
    }

    private async Task CollectAsync(RemoteLineage lineage)
    {
        // These segments keep their entries even if retention drops them meanwhile.
        LogSegment[] local = lineage.Log.Segments is [_, ..] open
            ? open
            : throw new RemoteReadException(ErrorCode.NotLeaderOrFollower, $"{lineage.Log.TopicPartition} has moved");
        long next = _records.StartOffset;
        foreach (RemoteRange range in lineage.Ranges(next, local[0].BaseOffset))
        {
            if (!range.Segment.IsTxnIndexEmpty && Collect(await AbortsOfAsync(lineage, range), next, range.EndOffset))
            {
                return;
            }

            next = range.EndOffset + 1;
            if (next >= _records.NextOffset && _undecided.Count == 0)
            {
                return;
            }
        }

        foreach (LogSegment segment in local)
        {
            if (Collect(segment.Aborted.Entries, next, long.MaxValue))
            {
                return;
            }
        }
    }

    private static async ValueTask<AbortedTransaction[]> AbortsOfAsync(RemoteLineage lineage, RemoteRange range)
    {
        OpenSegment segment = await lineage.Services.OpenAsync(range.Segment, lineage.Cancellation);
        return await lineage.Services.Cache.GetAsync<AbortedTransaction[]>(
            segment.SourceOf(IndexKind.Transaction), lineage.Cancellation);
    }

    /// <summary>Takes the entries whose markers are in a range. Returns true if no later entry can matter.</summary>
    private bool Collect(IReadOnlyList<AbortedTransaction> entries, long firstOffset, long lastOffset)
    {
        long end = _records.NextOffset;
        for (int i = AbortedIndex.FirstFrom(entries, firstOffset); i < entries.Count; i++)
        {
            AbortedTransaction aborted = entries[i];
            if (aborted.LastOffset > lastOffset)
            {
                break;
            }

            if (aborted.FirstOffset < end)
            {
                _found.Add(aborted);
            }

            if (aborted.LastOffset >= end)
            {
                _undecided.Remove(aborted.ProducerId);
            }

            if (aborted.LastStableOffset >= end || (aborted.LastOffset >= end && _undecided.Count == 0))
            {
                return true;
            }
        }

        return false;
    }
}
