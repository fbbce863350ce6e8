using KRaftSharp.Log;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Quorum.Raft.Driver.Files;

namespace KRaftSharp.Quorum.Raft.Driver.Repair;

/// <summary>Finds how far the closed metadata log continues a snapshot, and whether flushed records lay beyond that
/// ("Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018).</summary>
internal sealed class MetadataSurvey
{
    private readonly LogFolder _folder;
    private readonly IReadOnlyList<EpochEntry> _epochs;
    private readonly Dictionary<long, int> _epochStarts = [];
    private readonly (LogPoint Point, bool IsClosed)? _flushed;

    /// <param name="snapshot">The newest intact snapshot, or offset 0.</param>
    /// <param name="flushed">The content of the <see cref="FlushPointFile"/>.</param>
    public MetadataSurvey(LogFolder folder, LogPoint snapshot, (LogPoint Point, bool IsClosed)? flushed)
    {
        _folder = folder;
        _epochs = folder.ReadEpochs();
        foreach (EpochEntry entry in _epochs)
        {
            _epochStarts[entry.StartOffset] = entry.Epoch;
        }

        _flushed = flushed;
        Snapshot = snapshot;
        Runs = folder.Scan(snapshot.EndOffset);
        Needed = Follow(snapshot);
        FromStart = folder.Segments is [var first, ..] && first < snapshot.EndOffset
            ? Follow(new LogPoint(0, first))
            : Needed;
    }

    public LogPoint Snapshot { get; }

    /// <summary>All batches with a valid checksum.</summary>
    public IReadOnlyList<BatchRun> Runs { get; }

    /// <summary>The batches from the snapshot to the first damage after it.</summary>
    public IReadOnlyList<BatchRun> Needed { get; }

    /// <summary>The batches from the start of the log to the first damage.</summary>
    public IReadOnlyList<BatchRun> FromStart { get; }

    public LogPoint End => Needed is [.., var last] ? last.End : Snapshot;

    /// <summary>The batches to keep. Those before the snapshot stay if they are sound, for followers that lag.
    /// </summary>
    public IReadOnlyList<BatchRun> Intact =>
        HasCoveredDamage || (Needed.Count > 0 && !IsSoundFromStart()) ? Needed : FromStart;

    /// <summary>True if the log has damage that the snapshot covers.</summary>
    public bool HasCoveredDamage => _folder.Segments is [var first, ..] && first < Snapshot.EndOffset
        && (FromStart is not [.., var last] || last.End.EndOffset < End.EndOffset)
        && (Needed.Count > 0 || HasBytesAfter(FromStart));

    /// <summary>True if the last writer kept the flush point and crashed. Apache Kafka and earlier releases do not
    /// keep it.</summary>
    public bool ExpectsTornWrite => _flushed is { IsClosed: false };

    /// <summary>True if the epoch checkpoint has an entry that starts before an offset. If the log starts at that
    /// offset, loading has no batch with which to check the entry, so <c>StartupRepair</c> deletes the
    /// checkpoint.</summary>
    public bool HasEpochsBefore(long offset) => _epochs is [var first, ..] && first.StartOffset < offset;

    public bool HasLostRecords()
    {
        // A later epoch at a lower offset comes from a truncation by software that does not keep the flush point.
        if (_flushed is { Point: var point } && End.EndOffset < point.EndOffset && End.Epoch <= point.Epoch)
        {
            return true;
        }

        // A power loss can keep any sectors of an unflushed write, so intact batches after the end prove nothing by
        // themselves. But an epoch enters the checkpoint only after its first batch is flushed.
        IEnumerable<BatchRun> later =
            Runs.Where(run => run.BaseOffset >= End.EndOffset && run.End.Epoch >= Snapshot.Epoch);
        return ExpectsTornWrite
            ? later.Any(run => CheckpointedEpoch(run) == run.End.Epoch)
            : later.Any() || (_flushed is null && _epochs is [.., var newest] && newest.Epoch > End.Epoch
                && newest.StartOffset > End.EndOffset);
    }

    public bool HasBytesAfter(IReadOnlyList<BatchRun> runs) => FindBytesAfter(runs) is not null;

    /// <summary>Returns the place of the first byte after the runs, or null if the log ends with them.</summary>
    public (long Segment, long Position)? FindBytesAfter(IReadOnlyList<BatchRun> runs)
    {
        BatchRun? last = runs.Count > 0 ? runs[^1] : null;
        foreach (long segment in _folder.Segments)
        {
            long position = segment == last?.Segment ? last.EndPosition : 0;
            if (segment >= (last?.Segment ?? 0) && _folder.SizeOf(segment) > position)
            {
                return (segment, position);
            }
        }

        return null;
    }

    // Tests that the batches before the snapshot connect to the rest of the log, and have the right epochs. No checksum
    // covers a batch's epoch, and no earlier snapshot confirms theirs. So they are compared with the epoch checkpoint.
    private bool IsSoundFromStart() => FromStart[^1].End == End
        && FromStart.TakeWhile(run => run.BaseOffset < Snapshot.EndOffset).All(run =>
            _epochs.Where(entry => entry.StartOffset <= run.BaseOffset).Select(static entry => entry.Epoch)
                .LastOrDefault(-1) == run.End.Epoch);

    /// <param name="start">The first offset, and the epoch before it, which is 0 if it is not known.</param>
    private List<BatchRun> Follow(LogPoint start)
    {
        List<BatchRun> chain = [];
        LogPoint end = start;
        bool isEpochSure = true;
        for (int i = 0; i < Runs.Count; i++)
        {
            BatchRun run = Runs[i];
            if (run.BaseOffset != end.EndOffset)
            {
                continue;
            }

            // No checksum covers the epoch. It rises only at a control batch, which each leader writes first.
            int epoch = run.End.Epoch;
            if (epoch < end.Epoch || (epoch > end.Epoch && end.Epoch > 0 && !run.IsControl))
            {
                return isEpochSure ? chain : chain[..^1];
            }

            if (IsEpochDisputed(i, end.Epoch))
            {
                break;
            }

            isEpochSure = epoch == end.Epoch || CheckpointedEpoch(run) == epoch;
            chain.Add(run);
            end = run.End;
        }

        return chain;
    }

    /// <summary>Tests if the epoch of a flushed control batch may be corrupt: neither the next batch nor the flush
    /// point confirms it, and the epoch checkpoint has another epoch that would fit between the neighbours
    /// too.</summary>
    private bool IsEpochDisputed(int index, int epochBefore)
    {
        BatchRun run = Runs[index];
        int epochAfter = index + 1 < Runs.Count ? Runs[index + 1].End.Epoch : int.MaxValue;
        return run.IsControl && run.BaseOffset < _flushed?.Point.EndOffset && run.End != _flushed?.Point
            && epochAfter != run.End.Epoch && CheckpointedEpoch(run) is { } other && other != run.End.Epoch
            && other > epochBefore && other <= epochAfter;
    }

    private int? CheckpointedEpoch(BatchRun run) =>
        _epochStarts.TryGetValue(run.BaseOffset, out int epoch) ? epoch : null;
}
