using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>The proofs that somebody has deleted a topic. Thread-safe.</summary>
/// <remarks>
/// <para>That a topic is missing from the metadata is no proof, because the cluster may have been recovered from an
/// older copy of the metadata. The store would then have the topic's only records. The proof is the topic's
/// RemoveTopicRecord. A snapshot drops that record, so a node that has read it leaves a mark in the store. The CLI
/// writes such marks when an operator deletes orphaned objects.</para>
/// <para>A mark counts only while nothing contradicts it. A cluster that was restored from disk snapshots can have the
/// topic again, and its replicas then remove the mark. See docs/internals/tiering.md.</para>
/// </remarks>
internal sealed class DeletionProofs(TierServices services, StoreGate gate)
{
    private const int MaxRemembered = 100_000;

    private readonly Lock _lock = new();
    private readonly Queue<Uuid> _removed = [];
    private long _count;

    /// <summary>The number of records that this node has read since its start.</summary>
    public long Count => Interlocked.Read(ref _count);

    public void OnTopicRemoved(Uuid topicId)
    {
        lock (_lock)
        {
            _removed.Enqueue(topicId);
            if (Interlocked.Increment(ref _count) > MaxRemembered)
            {
                _removed.Dequeue();
            }
        }
    }

    /// <summary>Returns the partitions with a proof. Each has a mark in the store afterwards.</summary>
    public async Task<List<RemotePartition>> ProveAsync(List<RemotePartition> partitions)
    {
        await gate.VerifyAsync();
        HashSet<string> marks = [];
        await foreach (ObjectEntry entry in services.Objects.ListAsync(services.Own.Deletions, services.Stopping))
        {
            marks.Add(entry.Key);
        }

        Uuid[] read;
        lock (_lock)
        {
            read = [.. _removed.Intersect(partitions.Select(static partition => partition.TopicId))];
        }

        foreach (string key in read.Select(topicId => services.Own.DeletionOf(topicId)).Where(marks.Add))
        {
            await services.Own.MarkAsync(key, services.Stopping);
        }

        return partitions.FindAll(partition => marks.Overlaps(services.Own.DeletionsOf(partition)));
    }

    /// <summary>Removes the marks of a replica's partition. Call it before anything relies on the partition's objects.
    /// </summary>
    /// <exception cref="ObjectStoreException">The store failed, or has a mark and is another cluster's.</exception>
    /// <exception cref="OperationCanceledException">The mark is right, and this node was behind.</exception>
    public async Task RevokeAsync(Partition replica, CancellationToken cancellation)
    {
        RemotePartition partition =
            new(replica.TopicPartition.Topic, replica.TopicId, replica.TopicPartition.Partition);
        string[] marks = services.Own.DeletionsOf(partition);
        if (Array.TrueForAll(
            await Task.WhenAll(marks.Select(key => services.Own.ReadTextAsync(key, cancellation))),
            static text => text is null))
        {
            return;
        }

        await gate.VerifyAsync();
        if (DeletedTopics.IsGone(partition, await services.CurrentImageAsync()))
        {
            throw new OperationCanceledException();
        }

        await services.Objects.DeleteAsync(marks, cancellation);
    }
}
