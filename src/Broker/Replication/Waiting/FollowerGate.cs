using System.Numerics;

namespace KRaftSharp.Broker.Replication.Waiting;

/// <summary>The gate at which one follower's fetches wait for appends to any partition that it replicates.</summary>
/// <remarks>
/// A follower with eight fetchers has eight parked fetches, and an append concerns only one of them. So each session
/// waits in a slot, and a partition signals only the slots that have subscribed to it. Sessions that happen to share a
/// slot are sometimes woken in vain.
/// <para>A parked fetch does not include a partition that this node has just begun to lead. So parked fetches are
/// completed, and polls stay short for a while, until the follower has received the new epoch too.</para>
/// </remarks>
internal sealed class FollowerGate
{
    private const int SlotCount = 64;
    private const long ShortPollPeriodMs = 2000;
    private const long ShortPollMs = 10;

    // Each poll takes time to read its partitions, so a short poll waits 1 ms longer for each 500 active partitions.
    private const int EntriesPerMs = 500;

    private readonly WaitGate[] _slots = [.. Enumerable.Range(0, SlotCount).Select(static _ => new WaitGate())];
    private long _shortPollsUntilMs = long.MinValue;

    /// <summary>The partitions with a new view or new offsets. A change is added before its signal.</summary>
    public RecentChanges Changes { get; } = new();

    public WaitGate this[int slot] => _slots[slot];

    public static int SlotOf(int sessionId) => sessionId & (SlotCount - 1);

    /// <param name="slots">One bit for each slot.</param>
    public void Signal(ulong slots, WakeScope wakes)
    {
        for (; slots != 0; slots &= slots - 1)
        {
            _slots[BitOperations.TrailingZeroCount(slots)].Signal(wakes);
        }
    }

    /// <summary>Returns the current limit on the wait time of a fetch with this number of partitions.</summary>
    /// <remarks>Call this after parking, so that a concurrent <see cref="ShortenPolls"/> is not missed.</remarks>
    public long MaxPollMs(long nowMs, int entries) =>
        nowMs < Volatile.Read(ref _shortPollsUntilMs) ? ShortPollMs + (entries / EntriesPerMs) : long.MaxValue;

    public void ShortenPolls(long nowMs)
    {
        long previousUntilMs = Interlocked.Exchange(ref _shortPollsUntilMs, nowMs + ShortPollPeriodMs);
        if (nowMs >= previousUntilMs)
        {
            // Complete the parked fetches only at the start of a period of short polls. Thousands of partitions can get
            // a new leader epoch together, and each of them calls this method.
            Array.ForEach(_slots, static slot => slot.ExpireAll());
        }
    }
}
