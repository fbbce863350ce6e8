using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Protocol.Connections;

/// <summary>Decides which slow or failed attempts to connect to one address are logged, so that a lasting fault does
/// not flood the log. A setup is the steps from the name lookup to the login (<see cref="SetupStep"/>). Thread-safe.
/// </summary>
public sealed class SetupReports(TimeProvider time)
{
    private const int IntervalMs = 60_000;

    private readonly Lock _gate = new();
    private readonly HashSet<SetupStep> _slow = [];
    private readonly Dictionary<(SetupStep Step, bool IsTimeout), long> _failedAtMs = [];
    private long _lastSlowMs;

    /// <summary>If a setup was slow, returns its slowest step for a warning. Each step is returned only once, until
    /// setups are fast again. Otherwise returns null.</summary>
    public SetupStep? TakeSlowStep(SetupProgress setup)
    {
        lock (_gate)
        {
            if (setup.ElapsedMs < SetupProgress.SlowMs)
            {
                return null;
            }

            _lastSlowMs = time.MonotonicMs();
            return setup.Slowest is var step && _slow.Add(step) ? step : null;
        }
    }

    public void Succeeded(SetupProgress setup)
    {
        lock (_gate)
        {
            // Allow new warnings only after a minute without a slow setup. One fast setup proves little: it may have
            // shared a slow name lookup that was almost finished.
            if (setup.ElapsedMs < SetupProgress.SlowMs && time.MonotonicMs() - _lastSlowMs >= IntervalMs)
            {
                _slow.Clear();
            }
        }
    }

    /// <summary>Returns true for the first failure of its kind, and then once a minute.</summary>
    public bool TakeFailure(SetupStep step, bool isTimeout)
    {
        lock (_gate)
        {
            long nowMs = time.MonotonicMs();
            if (_failedAtMs.TryGetValue((step, isTimeout), out long lastMs) && nowMs - lastMs < IntervalMs)
            {
                return false;
            }

            _failedAtMs[(step, isTimeout)] = nowMs;
            return true;
        }
    }
}
