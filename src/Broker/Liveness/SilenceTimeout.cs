namespace KRaftSharp.Broker.Liveness;

/// <summary>The time for which this node may be silent before the others replace it. Each <see cref="Pulse"/> carries
/// it.</summary>
/// <remarks>An overloaded node is likely to pause, and should not lose its leaderships for that. So it asks for more
/// time beforehand. If its ticks run 18 ms late on average, which is 10 ms more than normal, the timeout grows by a
/// second. It is also at least ten times the recent or expected pause for garbage collection.</remarks>
internal sealed class SilenceTimeout(int configuredMs)
{
    public const int TicksPerTimeout = 8;

    private const int NormalDelayMs = 8;
    private const int MaxDelayMs = 100;
    private const int DelayTicks = 32;
    private const int DelayFactor = 100;
    private const int PauseTicks = 1000;
    private const int PauseFactor = 10;

    private double _meanDelayMs;
    private double _peakPauseMs;

    public int TickMs { get; } = configuredMs / TicksPerTimeout;

    public int CurrentMs => (int)Math.Min(
        Math.Max(configuredMs, PauseFactor * _peakPauseMs) + (DelayFactor * Math.Max(0, _meanDelayMs - NormalDelayMs)),
        int.MaxValue);

    /// <param name="delayMs">The time by which the tick ran late. It is capped, because one long pause of the process
    /// does not show an overload.</param>
    /// <param name="pauseMs">The recent or expected pause for garbage collection.</param>
    public void OnTick(long delayMs, long pauseMs)
    {
        _meanDelayMs += (Math.Clamp(delayMs, 0, MaxDelayMs) - _meanDelayMs) / DelayTicks;
        _peakPauseMs = Math.Max(Math.Min(pauseMs, configuredMs), _peakPauseMs - (_peakPauseMs / PauseTicks));
    }
}
