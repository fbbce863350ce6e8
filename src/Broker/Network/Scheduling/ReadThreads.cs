namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>The threads on which consumers read old records. They mostly wait for a disk, so the cores do not limit
/// their number, and they are not the pool's. Thread-safe.</summary>
internal sealed class ReadThreads(int maxThreads = 32)
{
    private const int IdleMs = 10_000;

    private readonly Queue<Action> _reads = new();
    private int _threads;
    private int _idle;

    public void Run(Action read)
    {
        lock (_reads)
        {
            _reads.Enqueue(read);
            if (_reads.Count <= _idle || _threads == maxThreads)
            {
                Monitor.Pulse(_reads);
                return;
            }

            _threads++;
        }

        try
        {
            new Thread(Work) { IsBackground = true, Name = "old records" }.UnsafeStart();
        }
        catch (OutOfMemoryException)
        {
            NodeScheduler.RunInPool(Work); // The system allows no further thread.
        }
    }

    private void Work()
    {
        while (Take() is { } read)
        {
            read();
        }
    }

    /// <summary>Returns null when the thread is to end.</summary>
    private Action? Take()
    {
        lock (_reads)
        {
            for (bool isWoken = true; _reads.Count == 0 && isWoken; _idle--)
            {
                _idle++;
                isWoken = Monitor.Wait(_reads, IdleMs);
            }

            _threads -= _reads.TryDequeue(out Action? read) ? 0 : 1;
            return read;
        }
    }
}
