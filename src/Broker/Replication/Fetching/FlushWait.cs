using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>A fetcher's wait for the flushes of the last response. Belongs to the fetcher's strand.</summary>
/// <remarks>A fetch acknowledges the records before its offsets, so it must wait for their flushes. But if a response
/// has the first records of 3,000 partitions, their flushes take seconds, and every other topic of that leader would
/// stand still. So the wait ends soon after the first flush has. The partitions that are still flushing are left out
/// of the next requests, and each returns when it is done.</remarks>
/// <param name="ended">Called once for each <see cref="Begin"/>, with the milliseconds since then and the number
/// of its logs.</param>
/// <param name="flushed">Called at the end of each flush, with false if it has failed.</param>
internal sealed class FlushWait(
    Strand strand, TimeProvider time, Action<long, int> ended, Action<FetchedPartition, bool> flushed)
{
    private const int LeastPatienceMs = 20;

    private Round? _round;

    // The flushes of all rounds that have ended without them.
    private int _lateCount;

    /// <summary>The longest time for which the leader may hold the next fetch. A late partition cannot acknowledge its
    /// records before that fetch has returned.</summary>
    public int MaxPollMs => _lateCount > 0 ? LeastPatienceMs : int.MaxValue;

    public void Begin(List<FetchedPartition> due)
    {
        Invariant.Require(due.Count > 0, "only the end of a flush ends the wait");
        Invariant.Require(_round is null, "a fetcher waits for the flushes of one response at a time");
        Round round = _round = new Round(due.Count, time.MonotonicMs());
        foreach (FetchedPartition fetched in due)
        {
            fetched.IsFlushing = true;
            fetched.Partition.Flush(isFlushed => strand.Post(() => OnFlushed(round, fetched, isFlushed)));
        }
    }

    private void OnFlushed(Round round, FetchedPartition fetched, bool isFlushed)
    {
        fetched.IsFlushing = false;
        round.Pending--;
        _lateCount -= round == _round ? 0 : 1;
        flushed(fetched, isFlushed);
        if (round.Pending == 0)
        {
            End(round);
        }
        else if (round.Patience is null)
        {
            // Flushes that have started together end within about the time of the first one.
            long patienceMs = Math.Max(LeastPatienceMs, time.MonotonicMs() - round.StartMs);
            round.Patience = time.CreateTimer(
                _ => strand.Post(() => End(round)), null, TimeSpan.FromMilliseconds(patienceMs),
                Timeout.InfiniteTimeSpan);
        }
    }

    private void End(Round round)
    {
        if (round == _round)
        {
            _round = null;
            round.Patience?.Dispose();
            _lateCount += round.Pending;
            ended(time.MonotonicMs() - round.StartMs, round.Count);
        }
    }

    private sealed class Round(int count, long startMs)
    {
        public long StartMs => startMs;

        public int Count { get; } = count;

        public int Pending { get; set; } = count;

        public ITimer? Patience { get; set; }
    }
}
