namespace KRaftSharp.Server.Admin.Budget;

/// <summary>The share of the time that heavy HTTP requests may use while the node serves Kafka clients.</summary>
/// <remarks>A search through a large topic could take all cores, and delay the producers. With the default share of 10
/// %, 20 ms of such work must be followed by a pause of 180 ms. A node without traffic makes no pauses. See
/// <see cref="HttpBudget"/>.</remarks>
/// <param name="traffic">Returns a counter that changes with client traffic.</param>
internal sealed class CpuShare(int percent, Func<long> traffic, TimeProvider time)
{
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan BusyPeriod = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private long? _sampledAt;
    private long? _busyAt;
    private long _traffic;
    private bool _hadTraffic;

    /// <summary>The share as seconds of work that are allowed per second.</summary>
    public double Rate => percent / 100.0;

    /// <summary>True if work must give way to clients.</summary>
    public bool HasTraffic => PauseAfter(SampleInterval) > TimeSpan.Zero;

    /// <summary>Returns the pause that must follow a period of work. Thread-safe.</summary>
    public TimeSpan PauseAfter(TimeSpan work)
    {
        lock (_lock)
        {
            if (!IsWithin(_sampledAt, SampleInterval))
            {
                // If the last sample is old, the traffic since then may have ended long ago. It then causes only a
                // short pause, and the next sample decides.
                long current = traffic();
                _hadTraffic = current != _traffic;
                _busyAt = _hadTraffic && IsWithin(_sampledAt, BusyPeriod + work) ? time.GetTimestamp() : _busyAt;
                (_traffic, _sampledAt) = (current, time.GetTimestamp());
            }

            TimeSpan pause = work * (100 - percent) / percent;
            TimeSpan whenQuiet = _hadTraffic ? new(Math.Min(pause.Ticks, SampleInterval.Ticks)) : TimeSpan.Zero;
            return IsWithin(_busyAt, BusyPeriod) ? pause : whenQuiet;
        }
    }

    private bool IsWithin(long? since, TimeSpan period) => since is { } start && time.GetElapsedTime(start) < period;
}
