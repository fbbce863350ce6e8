using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Tiering.Rules;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Tiering.Tasks;

/// <summary>Compares the store with the catalog, and deletes what late writes of failed copies have left.</summary>
internal sealed class OrphanSweep(TierServices services, PrefixClaim claim, SegmentRemover remover)
{
    private DateTimeOffset Now => DateTimeOffset.FromUnixTimeMilliseconds(services.Time.ExpiryClockMs());

    public async Task RunAsync()
    {
        claim.Doubt();
        await claim.VerifyAsync();
        await services.Catalog.CatchUpAllAsync(services.Stopping);
        List<StoredObject> unlisted = [];
        await foreach (ObjectEntry entry in services.Objects.ListAsync(services.KeyPrefix, services.Stopping))
        {
            if (ObjectNames.TryParse(entry.Key, services.KeyPrefix, out ObjectName name) && IsUnlisted(name))
            {
                unlisted.Add(new StoredObject(name, entry.Key, Now - entry.WrittenAt));
            }
        }

        // A copy is recorded before its first write, so the catalog now has each one that ran during the listing.
        await services.Catalog.CatchUpAllAsync(services.Stopping);
        if (services.Catalog.IsComplete)
        {
            await DeleteOrphansAsync(unlisted.Where(one => IsUnlisted(one.Name))
                .GroupBy(static one => one.Key[..one.Key.LastIndexOf('.')], StringComparer.Ordinal));
        }

        DateTimeOffset before = Now - OrphanRule.MaxUploadTime;
        foreach (RemotePartition partition in services.Catalog.Partitions)
        {
            await remover.AbortWritesAsync(
                ObjectNames.FolderOf(services.KeyPrefix, partition.Topic, partition.TopicId, partition.Index), before,
                services.Stopping);
        }
    }

    private bool IsUnlisted(ObjectName name) =>
        services.Catalog.SegmentsOf(name.TopicId, name.Partition) is { } listed && listed.Find(name.SegmentId) is null;

    private async Task DeleteOrphansAsync(IEnumerable<IEnumerable<StoredObject>> segments)
    {
        (List<string> orphans, List<string> kept) = ([], []);
        foreach (IEnumerable<StoredObject> objects in segments)
        {
            StoredObject last = objects.MinBy(static one => one.Age.Ticks)!;
            bool isOrphan = OrphanRule.IsFragment(objects.Count(), last.Age) || await IsReplacedAsync(last.Name);
            (isOrphan ? orphans : kept).AddRange(objects.Select(static one => one.Key));
        }

        if (kept.Count > 0)
        {
            TierLogMessages.UnknownObjects(services.Logger, kept.Count, kept[0]);
        }

        if (orphans.Count > 0)
        {
            await services.Objects.DeleteAsync(orphans, services.Stopping);
            TierLogMessages.Swept(services.Logger, orphans.Count);
        }
    }

    private async Task<bool> IsReplacedAsync(ObjectName name)
    {
        if (services.Catalog.SegmentsOf(name.TopicId, name.Partition) is not { All.Count: > 0 } listed
            || services.Image().Topics.Partition(name.TopicId, name.Partition) is not { } partition)
        {
            return false;
        }

        var response = await services.Brokers.SendAsync<ListOffsetsResponse>(
            partition.Leader, PeerMessages.ListOffsets([(name.Topic, name.Partition)], PeerMessages.Earliest));
        return response is { Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None } start] }] }
            && OrphanRule.IsReplaced(name.StartOffset, listed, start.Offset);
    }

    private sealed record StoredObject(ObjectName Name, string Key, TimeSpan Age);
}
