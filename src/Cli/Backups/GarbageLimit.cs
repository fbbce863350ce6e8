namespace KRaftSharp.Cli.Backups;

/// <summary>Keeps the heap of a long copy near the size of its live data. Thread-safe.</summary>
/// <remarks>Requests and stores leave large arrays behind, and the runtime would let these grow to several times the
/// size of the file buffers. The heap has few objects, so a collection is short.</remarks>
internal sealed class GarbageLimit
{
    private const long MinGarbageBytes = 8 << 20;

    private long _limit = GC.GetTotalMemory(forceFullCollection: false) + MinGarbageBytes;

    public void CollectIfDue()
    {
        if (GC.GetTotalMemory(forceFullCollection: false) > Volatile.Read(ref _limit))
        {
            GC.Collect();
            long live = GC.GetTotalMemory(forceFullCollection: false);
            Volatile.Write(ref _limit, live + Math.Max(MinGarbageBytes, live / 4));
        }
    }
}
