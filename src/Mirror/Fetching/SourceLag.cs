namespace KRaftSharp.Mirror.Fetching;

/// <summary>How far one partition of a mirror is behind its source, in offsets and in time. One fetcher at a time
/// writes it; other threads read it as a hint.</summary>
/// <remarks>Under constant writes, the copy never has the source's newest end. So the lag in time is measured against a
/// goal. If the source ended at offset 500 at 10:00:00, and the copy reaches 500 two seconds later, the copy is
/// complete up to 10:00:00. The end in the next response becomes the next goal.</remarks>
internal sealed class SourceLag(long startMs)
{
    private SourceContact? _contact;
    private long _heardMs = startMs;
    private long _caughtUpMs = startMs;
    private (long End, long TimeMs) _goal = (long.MaxValue, startMs);

    /// <summary>The last high watermark of the source, or -1.</summary>
    public long SourceEnd { get; private set; } = -1;

    /// <summary>True once the log has reached an end of the source in this leader epoch.</summary>
    public bool HasCaughtUp { get; private set; }

    public long HeardMs => Math.Max(_heardMs, _contact?.HeardMs ?? _heardMs);

    /// <summary>Returns the last time at which the source had no more than the log has.</summary>
    public long CaughtUpMs(long endOffset) =>
        endOffset >= SourceEnd && _contact is { } contact ? Math.Max(_caughtUpMs, contact.ObservedMs) : _caughtUpMs;

    /// <summary>Records a response, before its fetcher updates <paramref name="contact"/>.</summary>
    public void Observe(long sourceEnd, long endOffset, SourceContact contact, long nowMs)
    {
        _caughtUpMs = CaughtUpMs(endOffset);
        (SourceEnd, _contact, _heardMs) = (sourceEnd, contact, nowMs);
        if (_goal.End == long.MaxValue)
        {
            _goal = (sourceEnd, nowMs);
        }

        Reach(endOffset);
    }

    /// <summary>Notes the log's new end, which may have reached the goal.</summary>
    public void Reach(long endOffset)
    {
        if (endOffset >= _goal.End)
        {
            (_caughtUpMs, HasCaughtUp) = (Math.Max(_caughtUpMs, _goal.TimeMs), true);
            _goal.End = long.MaxValue;
        }
    }

    /// <summary>Stops following the responses of a fetcher.</summary>
    public void Leave(long endOffset) => (_caughtUpMs, _heardMs, _contact) = (CaughtUpMs(endOffset), HeardMs, null);
}
