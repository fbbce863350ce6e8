namespace KRaftSharp.Log.Segments;

/// <summary>Knows which bytes of a segment were appended in the last half minute. One writer, any reader.</summary>
/// <remarks>Their checksums were compared on arrival, and a read takes them from the page cache, where a bad disk
/// cannot reach them. So consumers that keep up need no second check.</remarks>
internal sealed class FreshBytes
{
    private const long MaxAgeMs = 30_000;

    private volatile Mark? _older;
    private volatile Mark? _newer;
    private long _appendedMs;

    public void OnAppended(int position, long nowMs)
    {
        if (_newer is not { } newer || nowMs - newer.AtMs is < 0 or > MaxAgeMs / 2)
        {
            (_older, _newer) = (_newer, new Mark(position, nowMs));
        }

        Volatile.Write(ref _appendedMs, nowMs);
    }

    /// <param name="fileWrittenMs">The time of the file. It shows a later write by another program.</param>
    public bool Cover(long position, long nowMs, long fileWrittenMs) =>
        fileWrittenMs <= Volatile.Read(ref _appendedMs)
        && (_older?.Covers(position, nowMs) == true || _newer?.Covers(position, nowMs) == true);

    private sealed record Mark(int Position, long AtMs)
    {
        public bool Covers(long position, long nowMs) => position >= Position && nowMs - AtMs is >= 0 and <= MaxAgeMs;
    }
}
