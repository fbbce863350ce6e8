using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Keeps a worker from repeating records that an earlier owner of the partition has finished above the
/// committed offset. It skips those <see cref="FinishedOffsets"/>, and lists them again in each commit until the commit
/// has passed them. Owned by the poll loop.</summary>
internal sealed class Handover
{
    private FinishedOffsets? _inherited;
    private int _verifiedEpoch;
    private int _run;
    private long _lastTaken = -1;
    private bool _hasRewound;

    /// <summary>The crashes of earlier owners, and the running calls.</summary>
    public CrashCounts Crashes { get; } = new();

    /// <param name="epoch">The leader epoch of the fetched anchor: the last finished record, by which
    /// <c>HandoverReader</c> has checked that the list still fits the log.</param>
    public void Inherit(FinishedOffsets finished, long commit, int epoch) =>
        (_inherited, _lastTaken, _verifiedEpoch) = (finished, commit - 1, epoch);

    /// <summary>Returns true if an earlier owner has finished the record. It must see each fetched record.</summary>
    public bool Skips(ConsumerRecord record)
    {
        // The consumer goes back only if the log was truncated. From then on, an offset can stand for two records.
        _hasRewound |= record.Offset <= _lastTaken;

        // The list was checked only against the log of one leader epoch. A later leader can have replaced records ahead
        // of the consumer's position, which the consumer does not notice, so a newer epoch drops the list too.
        if (_inherited is null || _hasRewound || record.LeaderEpoch > _verifiedEpoch)
        {
            _inherited = null;
            return false;
        }

        while (_run < _inherited.Runs.Count && _inherited.Runs[_run].End <= record.Offset)
        {
            _run++;
        }

        bool isFinished = _run < _inherited.Runs.Count && _inherited.Runs[_run].Start <= record.Offset
            && !_inherited.IsOfWaitingKey(record);
        _lastTaken = isFinished ? record.Offset : _lastTaken;
        return isFinished;
    }

    /// <summary>Notes that the worker keeps a record, so that the consumer does not fetch it again.</summary>
    public void MarkTaken(ConsumerRecord record) => _lastTaken = record.Offset;

    /// <summary>Returns the metadata for a commit.</summary>
    /// <param name="own">The offsets that this owner adds, or null.</param>
    public string MetadataFor(long commit, FinishedOffsets? own, int maxLength) =>
        _hasRewound ? "" : (own?.ExtendWith(_inherited) ?? _inherited)?.Format(commit, maxLength) ?? "";
}
