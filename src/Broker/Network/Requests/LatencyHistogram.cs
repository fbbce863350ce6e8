using System.Numerics;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>A histogram of durations. Thread-safe. Recording does not allocate.</summary>
/// <param name="precisionBits">A quantile is too high by at most one part in 2 to this power; by default 13 percent.
/// </param>
public sealed class LatencyHistogram(int precisionBits = 3)
{
    /// <summary>The precision for benchmarks: one part in 64, for seven times the memory.</summary>
    public const int Fine = 6;

    private const int MaxBits = 40; // microseconds: 12 days

    private readonly long[] _buckets = new long[(MaxBits - precisionBits + 1) << precisionBits];
    private long _sumUs;
    private long _maxUs;

    public long Count => _buckets.Sum();

    public double SumMs => Interlocked.Read(ref _sumUs) / 1000.0;

    public double MeanUs => (double)Interlocked.Read(ref _sumUs) / Math.Max(Count, 1);

    public long MaxUs => Interlocked.Read(ref _maxUs);

    public void Record(TimeSpan duration)
    {
        long us = Math.Clamp((long)duration.TotalMicroseconds, 0, (1L << MaxBits) - 1);
        RaiseMax(us);
        Interlocked.Increment(ref _buckets[BucketOf(us)]);
        Interlocked.Add(ref _sumUs, us);
    }

    /// <summary>Adds the counts of another histogram of the same precision.</summary>
    public void Add(LatencyHistogram other)
    {
        for (int i = 0; i < _buckets.Length; i++)
        {
            Interlocked.Add(ref _buckets[i], Interlocked.Read(ref other._buckets[i]));
        }

        RaiseMax(other.MaxUs);
        Interlocked.Add(ref _sumUs, Interlocked.Read(ref other._sumUs));
    }

    /// <summary>Returns a copy of the bucket counts.</summary>
    public long[] Snapshot() => [.. _buckets];

    /// <summary>Returns a quantile in microseconds, or 0 if the histogram is empty.</summary>
    /// <param name="share">0.5 for the median.</param>
    /// <param name="since">A snapshot whose durations are left out.</param>
    public long PercentileUs(double share, long[]? since = null)
    {
        long rank = Math.Max((long)Math.Ceiling((Count - (since?.Sum() ?? 0)) * share), 1);
        for (int i = 0; i < _buckets.Length; i++)
        {
            rank -= _buckets[i] - (since?[i] ?? 0);
            if (rank <= 0)
            {
                return Math.Min(HighestOf(i), MaxUs);
            }
        }

        return 0;
    }

    public double QuantileMs(double share, long[]? since = null) => PercentileUs(share, since) / 1000.0;

    private void RaiseMax(long us)
    {
        long max = Volatile.Read(ref _maxUs);
        while (us > max)
        {
            max = Interlocked.CompareExchange(ref _maxUs, us, max);
        }
    }

    private int BucketOf(long us)
    {
        int shift = Math.Max(BitOperations.Log2((ulong)us) - precisionBits, 0);
        return (shift << precisionBits) + (int)(us >> shift);
    }

    private long HighestOf(int bucket)
    {
        int shift = Math.Max((bucket >> precisionBits) - 1, 0);
        return ((bucket - (shift << precisionBits) + 1L) << shift) - 1;
    }
}
