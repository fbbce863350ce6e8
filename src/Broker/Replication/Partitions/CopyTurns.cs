using System.Diagnostics.CodeAnalysis;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The large flushes of the replicas that catch up in one log directory. Not thread-safe.</summary>
/// <remarks>A flush waits for everything that is already in the disk's queue. Say a broker has copied 8 MB of each of
/// 64 partitions, and flushes them side by side. On a volume of 125 MB/s, each producer then waits for four seconds.
/// So copies flush side by side only up to <see cref="MaxBytes"/>, and the others wait in the page cache.</remarks>
internal sealed class CopyTurns
{
    public const int MaxBytes = 8 * 1024 * 1024;

    private readonly Queue<(IFlushWaiter Waiter, long Bytes)> _waiting = new();
    private readonly Dictionary<IFlushWaiter, long> _flushing = [];

    public void Enqueue(IFlushWaiter waiter, long bytes) => _waiting.Enqueue((waiter, bytes));

    /// <summary>Takes the next copy if it fits beside those that are flushing. A larger one flushes alone.</summary>
    public bool TryDequeue([NotNullWhen(true)] out IFlushWaiter? waiter)
    {
        if (!_waiting.TryPeek(out var next) || (_flushing.Count > 0 && _flushing.Values.Sum() + next.Bytes > MaxBytes))
        {
            waiter = null;
            return false;
        }

        waiter = _waiting.Dequeue().Waiter;
        _flushing.Add(waiter, next.Bytes);
        return true;
    }

    public void OnFlushed(IFlushWaiter waiter) => _flushing.Remove(waiter);
}
