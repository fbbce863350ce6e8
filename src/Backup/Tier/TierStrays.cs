using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Format;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Backup.Tier;

/// <summary>The partitions of one topic that have orphaned objects (strays) in the store: objects that the cluster
/// keeps, but does not serve.</summary>
/// <param name="IsKnown">True if the cluster has these partitions, and a hold pauses the deletion of their objects.
/// False if the cluster does not have them.</param>
internal sealed record StrayTopic(StoredTopic Topic, bool IsKnown);

/// <summary>Lists the orphaned objects (strays) in a cluster's tiered storage, and lets an operator give them up.
/// </summary>
/// <remarks>
/// <para>A broker never deletes objects only because their topic is missing from its metadata: the cluster may have
/// been recovered from an older copy of that metadata, and the store then has the only records. Such objects stay and
/// cost money, until an operator runs <c>tier strays delete</c>.</para>
/// <para>This class deletes no segment itself, because only a broker can prove that its metadata is current. For a
/// partition that the cluster lacks, it writes a mark of deletion into the store. For a partition with a hold, it
/// removes the hold. The brokers do the rest. See docs/internals/tiering.md.</para>
/// </remarks>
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

        // Each topic is asked for by its name. A list would hide the topics that the user may not see, and they would
        // look like strays.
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

        // The log's stored description goes first, because it has caused the hold and could cause another. The leader
        // writes a new one.
        await store.DeleteAsync([.. topic.Logs.Select(log => contents.Own.DescriptionOf(log.Partition))], cancellation);
        await store.DeleteAsync([.. topic.Logs.Select(log => contents.Own.HoldOf(log.Partition))], cancellation);
    }
}
