using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log.Integrity;

/// <summary>Repairs the damaged segments of one log with the batches of other replicas. One caller at a time.</summary>
/// <remarks>
/// <para>Say the offsets 500 to 509 of a segment are corrupt. <see cref="LogRepair.PlanAsync"/> looks for a source that
/// has them, and <see cref="LogRepair.Prepare"/> checks the free space. <see cref="LogRepair.CopyAsync"/> writes the
/// segment again under a temporary name, from its own intact batches and those of the source.
/// <see cref="LogRepair.SwapAsync"/> renames the file and loads the log again. Until that rename the old file stays, so
/// a failed attempt makes nothing worse.</para>
/// <para>Only damaged segments are written again, unless the log is compacted. Each replica compacts by itself, so a
/// mix of two replicas could have a value without the tombstone that has deleted it. See docs/internals/log.md.</para>
/// </remarks>
public sealed class LogRepair(PartitionLog log, LogManager logs)
{
    private readonly List<SegmentRewrite> _rewrites = [];
    private readonly HashSet<LogSegment> _planned = [];

    // The offsets at which earlier attempts have failed. Each plan asks for them too, so that a copy that cannot
    // succeed is not repeated.
    private readonly SortedSet<long> _stuckAt = [];
    private OtherReplicas _others = new(log, [], false);
    private DamagedRange[] _accepted = [];

    /// <summary>A replica that has records which this one cannot read. Null if the plan needs none.</summary>
    public RepairSource? Source { get; private set; }

    /// <summary>The reason why the last attempt has left damage, or null.</summary>
    public string? Obstacle { get; private set; }

    /// <summary>True if the obstacle is a source that has not responded, and so may pass by itself.</summary>
    public bool AwaitsSource => Obstacle is not null && _others.Silent is not null;

    /// <summary>True if the obstacle is that a record has no intact copy.</summary>
    public bool LacksCopy { get; private set; }

    /// <summary>The offsets that the last attempt has given up.</summary>
    public IEnumerable<(long First, long End)> Lost => _rewrites.SelectMany(static rewrite => rewrite.Lost);

    private bool CopiesAll => log.Options.IsCompacted && Source is not null;

    private IStorage Storage => log.State.OpenOptions.Storage;

    /// <summary>Chooses the segments whose damaged records are available. Returns false if there are none.</summary>
    /// <param name="isInSync">True if this replica is in the ISR.</param>
    /// <param name="acceptsLoss">True to give up the damaged records that no replica has.</param>
    public async Task<bool> PlanAsync(IEnumerable<RepairSource> sources, bool isInSync, bool acceptsLoss)
    {
        _planned.Clear();
        _rewrites.Clear();
        DamagedRange[] ranges = [.. log.Damage.Where(static range => range.IsOfSegment)];
        (_others, _accepted) = (new OtherReplicas(log, sources, isInSync), acceptsLoss ? ranges : []);
        (Source, Obstacle, LacksCopy) = (null, null, false);
        LogSegment[] segments = log.Segments;
        foreach (IGrouping<int, long> offsets in ranges.Select(static range => range.FirstOffset).Concat(_stuckAt)
            .Select(offset => Math.Max(offset, log.LocalStartOffset))
            .GroupBy(offset => SegmentList.FindFloor(segments, offset)))
        {
            if (offsets.Key >= 0 && await AreAvailableAsync(offsets))
            {
                _planned.Add(segments[offsets.Key]);
            }
        }

        return _planned.Count > 0 && !(CopiesAll && Obstacle is not null);
    }

    /// <summary>Closes the active segment if it is damaged, and fixes what to copy. On the owner's strand.</summary>
    /// <param name="keepsReserve">Tests that so many more bytes leave the reserve of the disk free.</param>
    /// <returns>False if the disk lacks the space.</returns>
    public bool Prepare(Predicate<long> keepsReserve)
    {
        if (log.State.RestoreFolder())
        {
            _planned.UnionWith(log.Segments);
        }

        long needed = (CopiesAll ? log.SizeBytes : _planned.Sum(static segment => (long)segment.SizeBytes)) + 1;
        if (log.IsClosed || !keepsReserve(needed)
            || (Storage.SpaceOf(log.Directory) is (not 0, long usable) && usable < needed))
        {
            Obstacle = $"the disk lacks {needed} free bytes for the copy";
            return false;
        }

        if (_planned.Contains(log.Segments[^1]))
        {
            log.Roll();
        }

        _rewrites.AddRange(Rewrites());
        return true;
    }

    /// <summary>Returns the offsets that an accepted loss would give up now, or null if it would fail. Changes nothing,
    /// and reads the damaged segments once.</summary>
    public async Task<List<(long First, long End)>?> RehearseLossAsync(
        IEnumerable<RepairSource> sources, bool isInSync, SlicePacer pacer)
    {
        List<(long First, long End)> lost = [];
        bool isPossible = await PlanAsync(sources, isInSync, acceptsLoss: true);
        foreach (SegmentRewrite rewrite in Rewrites().Where(one => _planned.Contains(one.Old)))
        {
            isPossible = isPossible && await rewrite.RehearseAsync(pacer);
            lost.AddRange(rewrite.Lost);
        }

        return isPossible ? lost : null;
    }

    /// <summary>Writes the new segments. Returns false if they are incomplete.</summary>
    /// <exception cref="StorageException">The disk failed or is full.</exception>
    public async Task<bool> CopyAsync(SlicePacer pacer)
    {
        foreach (SegmentRewrite rewrite in _rewrites)
        {
            if (!await rewrite.WriteAsync(pacer))
            {
                _stuckAt.Add(rewrite.Offset);
                NoteUnavailable(rewrite.Offset);
                return false;
            }
        }

        return _rewrites.Count > 0;
    }

    /// <summary>Replaces the segments, and gives the manager a new log. The old one must no longer be in use.</summary>
    /// <returns>The damage that is gone, or null if the log has changed during the copy.</returns>
    /// <exception cref="StorageException">The disk failed.</exception>
    public async Task<IReadOnlyList<DamagedRange>?> SwapAsync() =>
        logs.Get(log.TopicPartition) == log && _rewrites.TrueForAll(static rewrite => rewrite.IsCurrent)
            ? await new RepairSwap(log, logs, _rewrites).RunAsync()
            : null;

    /// <summary>Deletes the files of an attempt that has failed.</summary>
    /// <exception cref="StorageException">The disk failed.</exception>
    public void Discard()
    {
        foreach (string path in _rewrites.Select(static rewrite => rewrite.Path).Where(Storage.FileExists))
        {
            Storage.Delete(path);
        }
    }

    // Returns the segments to write again. The damaged ones come last, so that after a crash during the swap the damage
    // is still there, and the repair starts again.
    private IEnumerable<SegmentRewrite> Rewrites()
    {
        LogSegment[] segments = log.Segments;
        return
            from pair in segments.Zip(segments.Skip(1).Select(static next => next.BaseOffset).Append(log.LogEndOffset))
            where _planned.Contains(pair.First) || (CopiesAll && pair.First != segments[^1])
            orderby _planned.Contains(pair.First)
            select new SegmentRewrite(log, pair.First, pair.Second, _others)
            {
                PrefersOthers = CopiesAll || HasMovedBatch(pair.Second - 1),
                Accepted = _accepted,
            };
    }

    private async Task<bool> AreAvailableAsync(IEnumerable<long> offsets)
    {
        RepairSource? source = null;
        foreach (long offset in offsets.Where(IsUnreadable))
        {
            if (await _others.FindAsync(offset, 0) is { } holder)
            {
                source = holder.Source;
            }
            else if (_accepted.Length == 0 || _others.Silent is not null)
            {
                NoteUnavailable(offset);
                return false;
            }
        }

        Source ??= source;
        return true;
    }

    private bool IsUnreadable(long offset)
    {
        using LogReadResult read = log.ReadChecked(offset, 1, long.MaxValue, minOneBatch: true);
        return read.Error == ErrorCode.CorruptMessage || HasMovedBatch(offset);
    }

    private bool HasMovedBatch(long offset) => log.State.Damage.Find(DamageKind.Moved, offset, offset + 1) is not null;

    private void NoteUnavailable(long offset)
    {
        LacksCopy = true;
        Obstacle = _others.Silent is { } silent
            ? $"{silent.Source.Name} may have offset {offset}, but the fetch fails with {silent.Failure}"
            : $"no replica has an intact copy of offset {offset}";
    }
}
