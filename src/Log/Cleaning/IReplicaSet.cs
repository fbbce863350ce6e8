namespace KRaftSharp.Log.Cleaning;

/// <summary>Tells the cleaner whether other replicas still need the tombstones and transaction markers of a
/// log.</summary>
/// <remarks>
/// <para>Say a follower has a=1 at offset 10, and goes down. The leader gets a tombstone for that key at offset 20, and
/// later removes both records. The follower returns and copies the rest, but never sees the tombstone. When it becomes
/// the leader, the deleted key is back. A missed abort marker brings back aborted records in the same way.</para>
/// <para>Kafka relies on delete.retention.ms alone. Here the cleaner also waits for the replicas, within the bounds of
/// <see cref="CleanerTarget.RemovalsAt"/>. The values are exact on the log owner's strand, and a hint on other threads.
/// See docs/internals/log.md.</para>
/// </remarks>
public interface IReplicaSet
{
    /// <summary>True if all assigned replicas are in the ISR. They then have every record that the cleaner may
    /// touch.</summary>
    bool IsInSync { get; }

    /// <summary>The lowest log end offset of the followers that are copying from this log. The cleaner removes no
    /// tombstone or marker at or above it. It is <c>long.MaxValue</c> if no follower is copying, as on a replica that
    /// does not lead.</summary>
    long CopiedTo { get; }
}
