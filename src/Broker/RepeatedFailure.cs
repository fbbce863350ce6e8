using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker;

/// <summary>Limits the warnings of a failure that lasts: one for each new cause, then one a minute.</summary>
internal sealed class RepeatedFailure(TimeProvider time)
{
    /// <summary>The pause after a refusal that only an operator can end.</summary>
    public const int RefusedPauseMs = 2000;

    private const long IntervalMs = 60_000;

    private readonly Dictionary<Enum, long> _warnedMs = [];

    /// <summary>Words the cause for which a request between nodes has failed.</summary>
    public static string Explain(Enum cause) => cause is ErrorCode.ClusterAuthorizationFailed
        ? $"{cause}. Add this node's principal to super.users on all nodes"
        : $"{cause}";

    public bool ShouldWarn(Enum cause)
    {
        long nowMs = time.MonotonicMs();
        if (_warnedMs.TryGetValue(cause, out long lastMs) && nowMs - lastMs < IntervalMs)
        {
            return false;
        }

        _warnedMs[cause] = nowMs;
        return true;
    }
}
