using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Remote;
using KRaftSharp.Tiering.Rules;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>Uploads a replica's local segments again if <c>CopyWatch</c> has found their copies missing in the store,
/// and then removes the missing copies from the catalog. One run at a time.</summary>
/// <remarks>A follower does it too, because its leader may have dropped the segment.</remarks>
internal sealed class CopyRepair(
    Partition partition, int brokerId, CopyWatch watch, CopyProbe probe, SegmentCopier copier, SegmentRemover remover,
    CancellationToken cancellation)
{
    // Each follower waits this much longer than the one before it, so that only one replica uploads.
    private const int RoundsPerFollower = 5;

    private int Place => 1 + partition.View.Replicas.TakeWhile(id => id != brokerId).Count();

    public async Task RunAsync()
    {
        if (!watch.Missing.Any() || await watch.ViewAsync() is not { } log)
        {
            return;
        }

        RemoteHistory others = watch.Without(log).History;
        foreach (MissingCopy missing in watch.Missing)
        {
            if (log.History.RangeOf(missing.Segment) is not { } range || !IsDue(missing, range, log))
            {
                continue;
            }

            // Repair a copy only if all its records can be replaced. Otherwise it must stay in the catalog, and readers
            // would still meet it.
            (long start, long end) = (Math.Max(range.StartOffset, log.StartOffset), range.EndOffset + 1);
            if (others.ReadableEnd(start) >= Math.Min(end, log.LocalStartOffset) && await TryReplaceAsync(start, end))
            {
                await remover.RemoveAsync([missing.Segment], cancellation);
            }
        }
    }

    // True if this replica may replace the copy now. A follower waits for its turn, and replaces only a copy that
    // agrees wholly with its log. Only a current leader knows that the part which its log lacks was replaced in an
    // unclean election.
    private bool IsDue(MissingCopy missing, RemoteRange range, TieredLogView log) =>
        log.Segments.Find(missing.Segment.Id)?.State == RemoteSegmentState.CopyFinished
        && range.EndOffset >= log.StartOffset
        && (partition.View.IsLeader
            ? missing.Segment.Epochs[^1].Epoch <= log.Epochs[^1].Epoch
            : range.IsWhole && probe.SharesStoreWith(missing.Segment.BrokerId)
                && watch.Round - missing.Round > RoundsPerFollower * Place);

    /// <summary>Returns true if the store has other copies of an interval afterwards.</summary>
    private async Task<bool> TryReplaceAsync(long startOffset, long endOffset)
    {
        for (long copied = -1; await watch.ViewAsync() is { } log;)
        {
            RemoteHistory others = watch.Without(log).History;
            long next = others.ReadableEnd(startOffset);
            if (next >= endOffset)
            {
                return await watch.FindAsync(others, startOffset, endOffset, []);
            }

            if (next == copied || !await copier.TryCopyAgainAsync(partition, next, cancellation))
            {
                break;
            }

            copied = next;
        }

        return false;
    }
}
