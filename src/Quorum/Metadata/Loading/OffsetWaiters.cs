using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Quorum.Metadata.Loading;

/// <summary>The callers that wait until the published metadata reaches an offset. Used on one strand.</summary>
internal sealed class OffsetWaiters(Strand strand, TimeProvider time)
{
    private readonly List<Waiter> _waiters = [];

    public void Add(long endOffset, TimeSpan limit, TaskCompletionSource done)
    {
        ITimer timer = time.CreateTimer(
            _ => strand.Post(() => Release(waiter => waiter.Done == done)), null, limit, Timeout.InfiniteTimeSpan);
        _waiters.Add(new Waiter(endOffset, done, timer));
    }

    public void Reached(long endOffset)
    {
        if (_waiters.Count > 0)
        {
            Release(waiter => waiter.EndOffset <= endOffset);
        }
    }

    private void Release(Predicate<Waiter> isDue)
    {
        List<Waiter> due = _waiters.FindAll(isDue);
        _waiters.RemoveAll(isDue);
        foreach (Waiter waiter in due)
        {
            waiter.Timer.Dispose();
            waiter.Done.SetResult();
        }
    }

    private sealed record Waiter(long EndOffset, TaskCompletionSource Done, ITimer Timer);
}
