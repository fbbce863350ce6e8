using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Sharing;

/// <summary>An acquired record without a final acknowledgement.</summary>
internal sealed class HeldRecord(SharedPartition partition, ConsumerRecord record)
{
    public SharedPartition Partition => partition;

    public ConsumerRecord Record { get; set; } = record;

    /// <summary>The broker that holds the acquisition lock.</summary>
    public int NodeId { get; set; }

    /// <summary>The expiry time of the lock, on the runtime's clock.</summary>
    public long LockedUntilMs { get; set; }

    /// <summary>The time until which the lock of a delivered record must last. The consumer renews a shorter one.
    /// </summary>
    public long NeededUntilMs { get; set; }

    public HeldState State { get; set; }

    /// <summary>The count of the latest delivery. The application's copy of the record can be from an earlier one.
    /// </summary>
    public int DeliveryCount { get; set; }

    /// <summary>Returns true if the lock has ended, and the broker is sure to deliver the record again. That is certain
    /// only after the first delivery: a member does not know the group's limit of delivery attempts, only that it is at
    /// least two.</summary>
    public bool WillComeAgain(long nowMs) => nowMs >= LockedUntilMs && DeliveryCount <= 1;
}
