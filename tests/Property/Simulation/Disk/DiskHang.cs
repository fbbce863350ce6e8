namespace KRaftSharp.Tests.Property.Simulation.Disk;

/// <summary>Calls to a disk that do not return for a time.</summary>
/// <remarks>A call blocks by running the event loop inside itself. So its strand stays busy, with all strands below it
/// on the stack, as on a blocked thread. Blocked calls return in reverse order.</remarks>
/// <param name="Covers">Selects the paths.</param>
/// <param name="UntilMs">The end of the fault.</param>
/// <param name="RunUntil">Runs the events up to a time.</param>
internal sealed record DiskHang(Func<string, bool> Covers, long UntilMs, Action<long> RunUntil)
{
    /// <summary>True if writes pass.</summary>
    public bool IsOfFlushes { get; init; }

    /// <summary>The longest wait of one call, for a disk that is only slow.</summary>
    public int CallMs { get; init; } = int.MaxValue;

    /// <summary>Returns the time for which a call has to wait.</summary>
    public long WaitMs(string path, bool isFlush, long nowMs) =>
        (isFlush || !IsOfFlushes) && Covers(path) ? Math.Clamp(UntilMs - nowMs, 0, CallMs) : 0;
}
