using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication;

/// <summary>Keeps all moves between a broker's log directories together within the current
/// replica.alter.log.dirs.io.max.bytes.per.second. The moves take turns. Thread-safe.</summary>
/// <remarks>A move copies one slice of 1 MiB in each turn. Credit grows with the time at the configured rate, and each
/// slice uses it up. At 10 MiB/s, two moves get five turns a second each.</remarks>
internal sealed class MoveThrottle(TimeProvider time, Func<double> bytesPerSecond)
{
    public const int SliceBytes = 1024 * 1024;

    // A waiting move reads the configured rate again after this time. Unused credit is capped at the bytes that the
    // rate allows in this time. If no credit were kept, each timer that fires late would lower the rate.
    private const double CheckSeconds = 0.2;
    private const double MinWaitSeconds = 0.001;

    private readonly Lock _lock = new();
    private readonly List<SlicePacer> _queue = [];
    private long _creditedAt = time.GetTimestamp();
    private double _creditBytes;

    private double Rate => Math.Clamp(bytesPerSecond(), 1, long.MaxValue);

    /// <summary>Waits for a move's turn, copies one slice, and returns its bytes, or 0 if the move is cancelled.
    /// </summary>
    public async Task<int> CopyInTurnAsync(SlicePacer pacer, Func<Task<int>> copy)
    {
        while (TryReserve(pacer) is > 0 and double seconds)
        {
            await WaitAsync(pacer, seconds);
        }

        int bytes = 0;
        try
        {
            bytes = pacer.IsStopped ? 0 : await copy();
            return bytes;
        }
        finally
        {
            Charge(bytes - SliceBytes);
        }
    }

    /// <summary>Waits for the time that these bytes take at the configured rate. A turn does not wait for its own
    /// bytes, so a log that fits into one slice would otherwise move at once, however low the rate.</summary>
    public async Task WaitOutAsync(SlicePacer pacer, int bytes)
    {
        long start = time.GetTimestamp();
        while (!pacer.IsStopped
            && (bytes / Rate) - time.GetElapsedTime(start).TotalSeconds is > MinWaitSeconds and double seconds)
        {
            await WaitAsync(pacer, seconds);
        }
    }

    /// <summary>Counts bytes that were copied without a turn.</summary>
    public void Charge(int bytes)
    {
        lock (_lock)
        {
            _creditBytes -= bytes;
        }
    }

    private static Task WaitAsync(SlicePacer pacer, double seconds) =>
        pacer.WaitAsync(TimeSpan.FromSeconds(Math.Clamp(seconds, MinWaitSeconds, CheckSeconds)));

    /// <summary>Reserves a whole slice and returns 0, or returns the seconds until the move's turn.</summary>
    private double TryReserve(SlicePacer pacer)
    {
        double rate = Rate;
        lock (_lock)
        {
            long now = time.GetTimestamp();
            double earned = rate * time.GetElapsedTime(_creditedAt, now).TotalSeconds;
            (_creditBytes, _creditedAt) = (Math.Min(_creditBytes + earned, rate * CheckSeconds), now);
            if (!_queue.Contains(pacer))
            {
                _queue.Add(pacer);
            }

            double missingBytes = ((double)_queue.IndexOf(pacer) * SliceBytes) - _creditBytes;
            if (missingBytes > 0 && !pacer.IsStopped)
            {
                return missingBytes / rate;
            }

            _queue.Remove(pacer);
            _creditBytes -= SliceBytes;
            return 0;
        }
    }
}
