using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Format;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Backup.Tier;

/// <summary>Partitions of a topic in the store whose objects the cluster keeps and does not serve.</summary>
/// <param name="IsKnown">True if the cluster has the partitions, which then have a hold.</param>
internal sealed record StrayTopic(StoredTopic Topic, bool IsKnown);

/// <summary>Finds the strays in a cluster's store, and gives its brokers the proof that they may delete them.</summary>
/// <remarks>It deletes no segment itself: only a broker can prove that its metadata is current.</remarks>
internal sealed class TierStrays(BackupArchive store, TierContents contents, KafkaAdmin admin)
{
    public async Task<StrayTopic[]> FindAsync(CancellationToken cancellation)
    {
        string cluster = (await admin.Cluster.DescribeAsync(cancellation: cancellation)).ClusterId;
        if (contents.Owner != cluster)
        {
            throw new BackupException(
                $"{store.Name} is not the store of the cluster {cluster}"
                + (contents.Owner is { } owner ? $", but of the cluster {owner}" : ""),
                "give the brokers' kraftsharp.remote.storage.url, and --store-config if they have a key.prefix");
        }

        // By name, because a list hides the topics that the login may not see.
        var known = await admin.Topics.DescribeAsync(
            [.. contents.Topics.Select(topic => topic.Name).Distinct()], cancellation: cancellation);
        return
        [
            .. from topic in contents.Topics
               let found = known[topic.Name]
               let count = found.Error == ErrorCode.UnknownTopicOrPartition || found.Value.Id != topic.Id
                   ? 0
                   : found.Value.Partitions.Count
               from logs in topic.Logs.Where(log => log.IsHeld || log.Partition.Index >= count)
                   .GroupBy(log => log.Partition.Index < count)
               select new StrayTopic(topic with { Logs = [.. logs] }, logs.Key),
        ];
    }

    /// <summary>Returns the strays of the one topic that has this name, label or id.</summary>
    /// <exception cref="BackupException">No topic with strays has it, or several.</exception>
    public async Task<StrayTopic[]> FindAsync(string name, CancellationToken cancellation)
    {
        StrayTopic[] chosen = Array.FindAll(
            await FindAsync(cancellation), one => one.Topic.IsMeantBy(name.Equals) || name == $"{one.Topic.Id}");
        return chosen.Select(one => one.Topic.Id).Distinct().ToArray() switch
        {
            [_] => chosen,
            [] => throw new BackupException(
                $"no topic with orphaned objects matches '{name}'", "'kraftsharp tier strays list' shows them"),
            var ids => throw new BackupException(
                $"{ids.Length} topics with orphaned objects match '{name}'",
                $"give one of their ids: {string.Join(", ", ids)}"),
        };
    }

    public async Task DeleteAsync(StrayTopic stray, CancellationToken cancellation)
    {
        StoredTopic topic = stray.Topic;
        if (!stray.IsKnown)
        {
            foreach (StoredLog log in topic.Logs)
            {
                await contents.Own.MarkAsync(contents.Own.DeletionOf(topic.Id, log.Partition.Index), cancellation);
            }

            return;
        }

        ConfigResource resource = ConfigResource.Topic(topic.Name);
        if (!(await admin.Configs.DescribeAsync(resource, cancellation: cancellation))
            .Any(entry => entry is { Name: "remote.storage.enable", Value: "true" }))
        {
            await admin.Configs.AlterAsync(
                resource, [ConfigChange.Set("remote.log.delete.on.disable", "true")], false, cancellation);
        }

        // First the description, because it can cause another hold. The leader writes a new one.
        await store.DeleteAsync([.. topic.Logs.Select(log => contents.Own.DescriptionOf(log.Partition))], cancellation);
        await store.DeleteAsync([.. topic.Logs.Select(log => contents.Own.HoldOf(log.Partition))], cancellation);
    }
}
