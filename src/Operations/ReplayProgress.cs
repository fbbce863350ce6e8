namespace KRaftSharp.Operations;

/// <summary>The position of a replay in one partition of dead letters. It is committed as the offset of a consumer
/// group, so that the next replay continues after the records that this one has written back.</summary>
/// <param name="stored">The offset that the progress group has committed, or 0.</param>
/// <param name="end">The end of the partition when the replay began. A replayed record that fails again is appended
/// after this offset, and must wait for the next replay, or this one would never end.</param>
internal sealed class ReplayProgress(long start, long stored, long end, bool fromBeginning = false)
{
    public const string DefaultGroup = "kraftsharp-replay";

    public long Next { get; private set; } = fromBeginning ? start : Math.Max(start, stored);

    /// <summary>The offset to commit. A replay from the beginning never moves it back.</summary>
    public long ToStore => Math.Max(Next, stored);

    public long Remaining => Math.Max(0, end - Next);

    public bool Includes(long offset) => offset < end;

    /// <summary>Records that every dead letter below an offset was written or skipped.</summary>
    public void Advance(long offset) => Next = Math.Max(Next, Math.Min(offset, end));
}
