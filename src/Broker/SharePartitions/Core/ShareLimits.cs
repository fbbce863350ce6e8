namespace KRaftSharp.Broker.SharePartitions.Core;

/// <summary>A snapshot of a share group's delivery limits.</summary>
/// <param name="MaxDeliveryCount">The number of deliveries after which an incomplete record is archived. At least
/// 2.</param>
/// <param name="MaxRecordLocks">The maximum number of in-flight records per share partition.</param>
/// <param name="LockMs">The duration of an acquisition lock.</param>
/// <param name="RenewsLocks">True if members may renew locks (KIP-1222).</param>
/// <param name="HasDeadLetters">True if records go to a dead letter queue before they are archived (KIP-1191).</param>
internal sealed record ShareLimits(
    int MaxDeliveryCount, int MaxRecordLocks, int LockMs, bool RenewsLocks, bool HasDeadLetters)
{
    private const int MinThrottledCount = 2;

    /// <summary>The delivery count from which records are delivered in shrinking portions, to isolate a record that
    /// crashes its consumers (see <see cref="Acquisition"/>).</summary>
    public int ThrottledCount => Math.Max(MinThrottledCount, (MaxDeliveryCount + 1) / 2);

    /// <summary>True if a record is delivered alone on its last attempt.</summary>
    public bool IsolatesLast => MaxDeliveryCount > MinThrottledCount;
}
