namespace KRaftSharp.Log.Storage;

/// <summary>Marks a thread as inside a call to the file system.</summary>
/// <remarks>From outside, a write that waits for a thread or a core looks like one that waits for the disk. Only a
/// call that lasts tells them apart; see "A disk that hangs" in docs/internals/threads.md.</remarks>
public readonly struct DiskCall : IDisposable
{
    private const int Threads = 1024;
    private const int Stride = 8; // a cache line for each thread

    private static readonly long[] StartsMs = new long[Threads * Stride];

    private readonly int _slot = Environment.CurrentManagedThreadId % Threads * Stride;
    private readonly bool _isOutermost;

    public DiskCall() =>
        _isOutermost = Interlocked.CompareExchange(ref StartsMs[_slot], Environment.TickCount64, 0) == 0;

    /// <summary>Returns the age of the oldest call of this process that has not returned, or 0.</summary>
    public static long LongestMs() => StartsMs.Max(static ms => ms == 0 ? 0 : Environment.TickCount64 - ms);

    public void Dispose()
    {
        if (_isOutermost)
        {
            Volatile.Write(ref StartsMs[_slot], 0);
        }
    }
}
