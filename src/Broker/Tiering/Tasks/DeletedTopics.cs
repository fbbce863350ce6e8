using KRaftSharp.Broker.Topics;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Tiering.Tasks;

/// <summary>Deletes the remote segments of topics that no longer exist. One run at a time.</summary>
/// <remarks>The catalog is the list of this work, so it needs no replica and survives every crash. The leader of the
/// catalog's partition does it.</remarks>
internal sealed class DeletedTopics(TierServices services, SegmentRemover remover)
{
    // That leader can be a Kafka broker, which does not do this work.
    private const long TakeOverMs = 5 * 60_000;

    private Dictionary<RemotePartition, long> _noticedMs = [];

    public async Task RunAsync()
    {
        (MetadataImage image, long nowMs) = (services.Image(), services.Time.MonotonicMs());
        List<RemotePartition> gone = [.. services.Catalog.Partitions.Where(partition => IsGone(partition, image))];
        _noticedMs = gone.ToDictionary(static one => one, one => _noticedMs.GetValueOrDefault(one, nowMs));
        gone.RemoveAll(partition => !LeadsCatalogOf(partition, image) && nowMs - _noticedMs[partition] < TakeOverMs);
        if (gone.Count > 0)
        {
            // The topic may be newer than this node's image.
            MetadataImage current = await services.CurrentImageAsync();
            foreach (RemotePartition[] some in gone.Where(partition => IsGone(partition, current))
                .Chunk(services.Options().MaxExpirations))
            {
                await Task.WhenAll(some.Select(RemoveAsync));
            }
        }
    }

    private static bool IsGone(RemotePartition partition, MetadataImage image) =>
        !image.Topics.ById.ContainsKey(partition.TopicId);

    private bool LeadsCatalogOf(RemotePartition partition, MetadataImage image) =>
        image.Topics.TryGet(TopicNames.RemoteLogMetadata, out TopicImage? topic)
        && topic.Partitions.GetValueOrDefault(
            CoordinatorPartition.OfRemoteLog(partition.TopicId, partition.Index, topic.Partitions.Count))?.Leader
        == services.BrokerId;

    private async Task RemoveAsync(RemotePartition partition)
    {
        RemoteSegmentList listed =
            await services.Catalog.CatchUpAsync(partition.TopicId, partition.Index, services.Stopping);
        if (listed.All is not [.., var last])
        {
            return;
        }

        foreach (RemoteSegment[] batch in listed.All.SkipLast(1).Chunk(SegmentRemover.BatchSize))
        {
            await remover.RemoveAsync(batch, services.Stopping);
        }

        // The last record is the only proof that the folder is this cluster's, so it goes after all objects.
        await services.Catalog.RecordAsync(last with { State = RemoteSegmentState.DeleteStarted }, services.Stopping);
        await EmptyFolderAsync(partition);
        await remover.RemoveAsync([last with { State = RemoteSegmentState.DeleteStarted }], services.Stopping);
    }

    private async Task EmptyFolderAsync(RemotePartition partition)
    {
        string folder = ObjectNames.FolderOf(services.KeyPrefix, partition.Topic, partition.TopicId, partition.Index);
        await remover.AbortWritesAsync(folder, DateTimeOffset.MaxValue, services.Stopping);
        List<string> keys = [];
        await foreach (ObjectEntry entry in services.Objects.ListAsync(folder, services.Stopping))
        {
            if (ObjectNames.TryParse(entry.Key, services.KeyPrefix, out _))
            {
                keys.Add(entry.Key);
            }
        }

        await services.Objects.DeleteAsync(keys, services.Stopping);
    }
}
