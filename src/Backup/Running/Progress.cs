namespace KRaftSharp.Backup.Running;

/// <summary>The counters of a long command, for a display on another thread.</summary>
internal sealed class Progress
{
    private long _total;
    private long _done;
    private long _bytes;

    /// <summary>The amount of work, in any unit. It is 0 before the work is known.</summary>
    public long Total => Volatile.Read(ref _total);

    public long Done => Volatile.Read(ref _done);

    public long Bytes => Volatile.Read(ref _bytes);

    public void Start(long total)
    {
        Volatile.Write(ref _done, 0);
        Volatile.Write(ref _bytes, 0);
        Volatile.Write(ref _total, total);
    }

    public void Add(long done, long bytes)
    {
        Interlocked.Add(ref _done, done);
        Interlocked.Add(ref _bytes, bytes);
    }
}
