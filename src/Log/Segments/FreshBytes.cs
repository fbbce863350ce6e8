using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Segments;

/// <summary>Knows which bytes of a segment were appended in the last half minute. One writer, any reader.</summary>
/// <remarks>Their checksums were compared on arrival, and a read takes them from the page cache, where a bad disk
/// cannot reach them. So consumers that keep up need no second check.</remarks>
internal sealed class FreshBytes
{
    private const long MaxAgeMs = 30_000;
    private const long ProbeIntervalMs = 1000;

    private volatile Mark? _older;
    private volatile Mark? _newer;
    private long _appendedMs;

    public void OnAppended(int position, long offset, long nowMs)
    {
        if (_newer is not { IsEvicted: false } newer || nowMs - newer.AtMs is < 0 or > MaxAgeMs / 2)
        {
            (_older, _newer) = (_newer, new Mark(position, offset, nowMs));
        }

        Volatile.Write(ref _appendedMs, nowMs);
    }

    /// <param name="fileWrittenMs">The time of the file. It shows a later write by another program.</param>
    public bool Cover(long position, long nowMs, long fileWrittenMs) =>
        fileWrittenMs <= Volatile.Read(ref _appendedMs)
        && (_older?.Covers(position, nowMs) == true || _newer?.Covers(position, nowMs) == true);

    /// <summary>Tests if the records from an offset on are fresh, and still in the page cache.</summary>
    /// <remarks>A small cache holds less than half a minute. It drops the oldest pages first, so one byte shows that.
    /// </remarks>
    public bool AreCached(long offset, long nowMs, IStorageFile file)
    {
        Mark? mark = _newer is { } newer && offset >= newer.Offset ? newer : _older;
        if (mark is null || offset < mark.Offset || !mark.IsFresh(nowMs))
        {
            return false;
        }

        if (nowMs - mark.ProbedMs >= ProbeIntervalMs)
        {
            mark.ProbedMs = nowMs;
            mark.IsEvicted |= UncachedReads.WouldWait(file, mark.Position);
        }

        return !mark.IsEvicted;
    }

    /// <summary>Notes that the page cache has lost some of these bytes.</summary>
    public void OnEvicted()
    {
        _older?.IsEvicted = true;
        _newer?.IsEvicted = true;
    }

    private sealed record Mark(int Position, long Offset, long AtMs)
    {
        public long ProbedMs { get; set; } = AtMs;

        public bool IsEvicted { get; set; }

        public bool IsFresh(long nowMs) => !IsEvicted && nowMs - AtMs is >= 0 and <= MaxAgeMs;

        public bool Covers(long position, long nowMs) => position >= Position && IsFresh(nowMs);
    }
}
