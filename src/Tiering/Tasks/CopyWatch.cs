using System.Collections.Immutable;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tiering.Rules;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>A copy that the catalog lists as finished, and that the store lacks or has in a wrong size.</summary>
/// <param name="Round">The round of its <see cref="CopyWatch"/> in which it was found.</param>
internal sealed record MissingCopy(RemoteSegment Segment, string Cause, long Round);

/// <summary>Compares the copies that one replica counts on with the store: each just before its local segment is
/// dropped, and all of them from time to time. Thread-safe.</summary>
/// <remarks>The catalog says only that an upload once finished. If a lifecycle rule of the bucket has removed the
/// objects since, local retention would delete the last copy of the records. So a replica drops a segment only if the
/// last round has found its copy in the store, and <see cref="CopyRepair"/> uploads a missing copy again. A leader
/// counts on all copies of its log, and a follower on the copies of its local segments. See
/// docs/internals/tiering.md.</remarks>
internal sealed class CopyWatch(
    Partition partition, TierServices services, CopyProbe probe, DeletionProofs proofs, CancellationToken cancellation)
{
    private static readonly ConditionKind Lacking = new(
        "remote-copies-missing", "The object store lacks segments that were uploaded",
        "Find what has removed or changed them, such as a lifecycle rule. A replica that has the records keeps them, "
        + "and uploads them again. If none has, put the objects back, or give the offsets up with "
        + "'kraftsharp topics delete-records'.")
    {
        PatienceMs = 0,
    };

    private ImmutableDictionary<Uuid, MissingCopy> _missing = ImmutableDictionary<Uuid, MissingCopy>.Empty;

    // The ids of the copies that the last round has found in the store. It has looked only for the copies of the
    // segments that local retention wants to drop.
    private volatile HashSet<Uuid> _found = [];
    private long _round;
    private bool _isListingDue;
    private int? _breaks;

    public long Round => Interlocked.Read(ref _round);

    /// <summary>The missing copies, by offset.</summary>
    public IEnumerable<MissingCopy> Missing => Volatile.Read(ref _missing).Values
        .OrderBy(static one => one.Segment.StartOffset).ThenBy(static one => one.Segment.Id);

    /// <summary>The reason to think that the brokers use different stores, or null.</summary>
    public string? Error => Missing.FirstOrDefault(one => !probe.SharesStoreWith(one.Segment.BrokerId)) is { } unseen
        ? $"{unseen.Cause}. Broker {unseen.Segment.BrokerId} has written it, so this broker keeps its local segments. "
            + "Give all brokers one store that they share."
        : null;

    private int Index => partition.TopicPartition.Partition;

    /// <summary>Returns the offset up to which the copies of an interval were just found in the store.</summary>
    public long EndOf(RemoteHistory history, long startOffset, long endOffset) => history.From(startOffset)
        .TakeWhile(range => range.StartOffset < endOffset)
        .Where(range => !_found.Contains(range.Segment.Id))
        .Select(static range => range.StartOffset).FirstOrDefault(endOffset);

    /// <summary>Returns a log's view in which the missing copies do not count.</summary>
    public TieredLogView Without(TieredLogView log) => log with
    {
        Segments = Missing.Select(static one => one.Segment with { State = RemoteSegmentState.DeleteStarted })
            .Aggregate(log.Segments, static (list, segment) => list.With(segment)),
    };

    /// <summary>Returns null unless the log is tiered and its segments are known.</summary>
    public Task<TieredLogView?> ViewAsync() => services.OnStrandAsync(partition, View);

    /// <summary>One run at a time, in each round.</summary>
    /// <param name="breaks">The value of <see cref="StoreGate.Breaks"/>. If it has changed, the store was replaced or
    /// set back, and any copy can be missing.</param>
    /// <exception cref="ObjectStoreException">The store failed.</exception>
    public async Task RunAsync(int breaks)
    {
        long round = Interlocked.Increment(ref _round);
        _isListingDue |= SweepRule.IsRegular(round) || (SweepRule.IsRepeat(round) && Missing.Any())
            || (_breaks ?? breaks) != breaks;
        _breaks = breaks;
        HashSet<Uuid> found = [];
        try
        {
            (TieredLogView? log, long dueEnd) = await services.OnStrandAsync(
                partition, () => (View(), partition.Log.LocalRetentionEnd(services.Time.ExpiryClockMs())));
            Forget(log);
            if (log is not null && (_isListingDue || Math.Min(dueEnd, log.TieredEnd) > log.LocalStartOffset))
            {
                await probe.Slots.RunAsync(async () =>
                {
                    await proofs.RevokeAsync(partition, cancellation);
                    await CompareAllAsync(log);
                    return await FindAsync(log.History, log.LocalStartOffset, dueEnd, found);
                });
            }
        }
        finally
        {
            _found = found;
            partition.Log.RemoteDamage =
                Missing.FirstOrDefault(one => one.Segment.StartOffset < partition.Log.LocalStartOffset)?.Cause;
            Report();
        }
    }

    /// <summary>Looks for the copies of an interval, up to the first that is missing. Returns true if none is.
    /// </summary>
    /// <param name="found">Receives the ids of those that the store has.</param>
    public async Task<bool> FindAsync(RemoteHistory history, long startOffset, long endOffset, HashSet<Uuid> found)
    {
        foreach (RemoteRange range in history.From(startOffset).TakeWhile(range => range.StartOffset < endOffset))
        {
            if (!await TryFindAsync(range.Segment, listing: null))
            {
                return false;
            }

            found.Add(range.Segment.Id);
        }

        return true;
    }

    private TieredLogView? View() => partition.Log is { Options.IsTiered: true, IsClosed: false } log
        && services.Catalog.SegmentsOf(partition.TopicId, Index) is { } listed
            ? TieredLogView.Of(log, listed)
            : null;

    private bool CountsOn(RemoteSegment? segment, TieredLogView log) =>
        segment is { State: RemoteSegmentState.CopyFinished } && log.History.RangeOf(segment) is { } range
        && range.EndOffset >= (partition.View.IsLeader ? log.StartOffset : log.LocalStartOffset);

    private void Forget(TieredLogView? log) => ImmutableInterlocked.Update(
        ref _missing,
        all => all.RemoveRange(all.Keys.Where(id => log is null || !CountsOn(log.Segments.Find(id), log))));

    private async Task CompareAllAsync(TieredLogView log)
    {
        if (_isListingDue && log.Segments.All.Where(one => CountsOn(one, log)).ToArray() is [var first, ..] segments)
        {
            Dictionary<string, ObjectEntry> listing = new(StringComparer.Ordinal);
            string folder = ObjectNames.FolderOf(services.KeyPrefix, first.Partition.Topic, partition.TopicId, Index);
            await foreach (ObjectEntry entry in services.Objects.ListAsync(folder, cancellation))
            {
                listing[entry.Key] = entry;
            }

            probe.Note(log.Segments, listing);
            foreach (RemoteSegment segment in segments)
            {
                await TryFindAsync(segment, listing);
            }
        }

        _isListingDue = false;
    }

    private async Task<bool> TryFindAsync(RemoteSegment segment, Dictionary<string, ObjectEntry>? listing)
    {
        cancellation.ThrowIfCancellationRequested();

        // A listing does not reveal every wrong size. So a copy that was found to be bad is checked by reading it.
        bool wasMissing = Volatile.Read(ref _missing).ContainsKey(segment.Id);
        if (await probe.FindFaultAsync(segment, wasMissing ? null : listing) is not { } cause)
        {
            ImmutableInterlocked.TryRemove(ref _missing, segment.Id, out _);
            return true;
        }

        // Remote retention may have deleted the segment in the meantime. So the copy counts as missing only if the
        // current catalog still lists it as finished.
        if (!wasMissing && (await services.Catalog.CatchUpAsync(partition.TopicId, Index, cancellation))
            .Find(segment.Id)?.State == RemoteSegmentState.CopyFinished)
        {
            ImmutableInterlocked.TryAdd(ref _missing, segment.Id, new MissingCopy(segment, cause, Round));
        }

        return false;
    }

    private void Report()
    {
        if (Missing.ToArray() is not [var first, ..] all)
        {
            services.Conditions.Clear(Lacking, partition.TopicPartition);
            return;
        }

        services.Conditions.Raise(Lacking, $"{partition.TopicPartition}", new(
            $"{partition.TopicPartition}: the store lacks {all.Length} segment(s) between the offsets "
            + $"{first.Segment.StartOffset} and {all.Max(static one => one.Segment.EndOffset)}. {first.Cause}")
        {
            IsGone = () => cancellation.IsCancellationRequested,
        });
    }
}
