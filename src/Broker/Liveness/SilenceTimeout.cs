namespace KRaftSharp.Broker.Liveness;

/// <summary>The silence timeout of this node. It grows while the node is overloaded, before a long pause is likely.
/// </summary>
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

    /// <param name="delayMs">The lateness of the tick. It is capped, because a single stop is no overload.</param>
    /// <param name="pauseMs">The recent or expected pause for garbage collection.</param>
    public void OnTick(long delayMs, long pauseMs)
    {
        _meanDelayMs += (Math.Clamp(delayMs, 0, MaxDelayMs) - _meanDelayMs) / DelayTicks;
        _peakPauseMs = Math.Max(Math.Min(pauseMs, configuredMs), _peakPauseMs - (_peakPauseMs / PauseTicks));
    }
}
