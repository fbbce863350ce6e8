using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Quotas;

namespace KRaftSharp.Quorum.Controller.Topics;

/// <summary>The quota of one request for creating and deleting partitions; see <see cref="MutationQuotas"/>.</summary>
/// <param name="bucket">The usage of the client, or null if it has no quota.</param>
/// <param name="rate">The allowed partitions per second.</param>
/// <param name="isStrict">True if the request's API version supports rejection above the quota.</param>
internal sealed class MutationQuota(TokenBucket? bucket, double rate, bool isStrict, long nowMs)
{
    public static MutationQuota Unlimited { get; } = new(null, 0, false, 0);

    /// <summary>The error for a topic that exceeds the quota.</summary>
    public static ApiError Exceeded { get; } = new(ErrorCode.ThrottlingQuotaExceeded);

    /// <summary>The throttle time for the response. A strict request gets one only if it is rejected, and not if it
    /// merely uses up the quota.</summary>
    public int ThrottleMs { get; private set; }

    /// <summary>Charges the quota. Returns false if it is already exceeded and the API version supports
    /// rejection.</summary>
    public bool TryTake(int partitions)
    {
        if (bucket is null)
        {
            return true;
        }

        bool isRejected = isStrict && bucket.Tokens(rate, nowMs) < 0;
        if (!isRejected)
        {
            bucket.Take(partitions, rate, nowMs);
        }

        if (isRejected || !isStrict)
        {
            ThrottleMs = (int)Math.Min(int.MaxValue, bucket.ThrottleMs(rate, nowMs));
        }

        return !isRejected;
    }
}
