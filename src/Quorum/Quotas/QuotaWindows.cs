namespace KRaftSharp.Quorum.Quotas;

/// <summary>The sampling period of a rate: quota.window.num windows of quota.window.size.seconds.</summary>
/// <param name="Count">The number of windows, at least 1.</param>
/// <param name="LengthMs">The length of one window, at least 1 ms.</param>
public readonly record struct QuotaWindows(int Count, long LengthMs)
{
    private const int MaxCount = 10_000;

    public static QuotaWindows Default { get; } = new(11, 1000);

    /// <summary>The allowed burst in seconds of quota: all windows except the current one.</summary>
    public double BurstSeconds => (Count - 1) * LengthMs / 1000.0;

    /// <summary>Caps the count, because each measured rate allocates all its windows.</summary>
    public static QuotaWindows OfSeconds(int count, int seconds) => new(Math.Min(count, MaxCount), seconds * 1000L);
}
