namespace KRaftSharp.Quorum.Quotas;

/// <summary>Computes throttle times.</summary>
public static class QuotaMath
{
    /// <summary>Returns the delay that brings the rate down to the bound: the relative excess times the window. Returns
    /// 0 if the rate is within the bound.</summary>
    /// <remarks>A client with a bound of 10 MB/s that has sent 12 MB/s for 10 seconds is 20 % above it, and waits 2
    /// seconds.</remarks>
    public static long ThrottleMs(SampledRate measured, double bound, long nowMs)
    {
        ArgumentNullException.ThrowIfNull(measured);
        double rate = measured.Rate(nowMs);
        return rate <= bound ? 0 : Rounded((rate - bound) / bound * measured.WindowMs(nowMs));
    }

    /// <summary>Rounds half up and saturates on overflow.</summary>
    internal static long Rounded(double ms) => ms >= long.MaxValue ? long.MaxValue : (long)Math.Floor(ms + 0.5);
}
