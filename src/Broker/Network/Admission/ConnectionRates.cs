using KRaftSharp.Quorum.Quotas;

namespace KRaftSharp.Broker.Network.Admission;

/// <summary>Tracks connection creation rates in total, per listener and per address (KIP-612).</summary>
/// <remarks>Thread-safe. The caller supplies the time.</remarks>
/// <param name="exempt">The inter-broker listener, which is exempt from the total rate; or null.</param>
internal sealed class ConnectionRates(QuotaWindows windows, string? exempt)
{
    private const int MaxAddresses = 10_000;

    private readonly Lock _lock = new();
    private readonly SampledRate _all = new(windows);
    private readonly Dictionary<string, SampledRate> _listeners = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (SampledRate Rate, long LastMs)> _addresses = new(StringComparer.Ordinal);

    /// <summary>Counts a connection and returns its delay in milliseconds. The delay is capped at one window; the
    /// remainder applies to the next connection.</summary>
    public long Admit(ConnectionLimits limits, string listener, long nowMs)
    {
        lock (_lock)
        {
            long waitMs = 0;
            if (listener != exempt && limits.CreationRate < int.MaxValue)
            {
                waitMs = Count(_all, limits.CreationRate, nowMs);
            }

            if (limits.CreationRates.TryGetValue(listener, out int rate))
            {
                waitMs = Math.Max(waitMs, Count(ListenerRate(listener), rate, nowMs));
            }

            return waitMs;
        }
    }

    /// <summary>Counts a connection against the rate of its address. Above the rate, undoes this count and that of
    /// <see cref="Admit"/>, and returns the milliseconds to wait before closing the connection.</summary>
    public long AdmitAddress(ConnectionLimits limits, string listener, string address, long nowMs)
    {
        if (limits.AddressRates.FindAddress(address) is not { } bound)
        {
            return 0;
        }

        lock (_lock)
        {
            SampledRate rate = AddressRate(address, nowMs);
            long waitMs = Count(rate, bound, nowMs);
            if (waitMs > 0)
            {
                rate.Record(-1, nowMs);
                if (listener != exempt && limits.CreationRate < int.MaxValue)
                {
                    _all.Record(-1, nowMs);
                }

                if (limits.CreationRates.ContainsKey(listener))
                {
                    ListenerRate(listener).Record(-1, nowMs);
                }
            }

            return waitMs;
        }
    }

    private long Count(SampledRate rate, double bound, long nowMs)
    {
        rate.Record(1, nowMs);
        return bound > 0 ? Math.Min(windows.LengthMs, QuotaMath.ThrottleMs(rate, bound, nowMs)) : windows.LengthMs;
    }

    private SampledRate ListenerRate(string listener)
    {
        if (!_listeners.TryGetValue(listener, out SampledRate? rate))
        {
            _listeners[listener] = rate = new SampledRate(windows);
        }

        return rate;
    }

    private SampledRate AddressRate(string address, long nowMs)
    {
        SampledRate rate = _addresses.TryGetValue(address, out (SampledRate Rate, long LastMs) known)
            ? known.Rate
            : new SampledRate(windows);
        if (_addresses.Count >= MaxAddresses)
        {
            long measuredMs = (windows.Count + 1) * windows.LengthMs;
            foreach ((string other, (_, long lastMs)) in _addresses)
            {
                if (nowMs - lastMs > measuredMs)
                {
                    _addresses.Remove(other); // Dictionary allows removal during enumeration
                }
            }
        }

        _addresses[address] = (rate, nowMs);
        return rate;
    }
}
