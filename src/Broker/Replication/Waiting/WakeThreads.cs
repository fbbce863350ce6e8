using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Waiting;

/// <summary>Wakes a long list of waiters on other threads.</summary>
/// <remarks>A woken request reads, encodes and sends its response on the waking thread. When a follower's fetch commits
/// the writes of a hundred producers, that follower would wait for a hundred sends while other cores are idle.
/// </remarks>
/// <param name="start">Runs a callback on another thread.</param>
/// <param name="onError">Receives the exceptions of waiters, as the strand of their partition would.</param>
internal sealed class WakeThreads(Action<Action> start, Action<Exception> onError)
{
    private const int WaitersPerThread = 8;

    /// <summary>Wakes the waiters on other threads. The caller hands the whole list to one thread, and the other
    /// threads divide it among themselves.</summary>
    public void Wake(ArraySegment<IWaiter> waiters) => start(() => Run(waiters));

    private void Run(ArraySegment<IWaiter> waiters)
    {
        while (waiters.Count > WaitersPerThread)
        {
            int half = waiters.Count / 2;
            Wake(waiters[half..]);
            waiters = waiters[..half];
        }

        // The later waiters need this thread, so an earlier one must not use it to wait for the disk.
        bool wasShared = Strand.IsThreadShared;
        Strand.IsThreadShared = true;
        foreach (IWaiter waiter in waiters)
        {
            try
            {
                waiter.Wake();
            }
            catch (Exception error)
            {
                onError(error);
            }
        }

        Strand.IsThreadShared = wasShared;
    }
}
