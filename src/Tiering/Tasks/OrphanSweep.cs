using KRaftSharp.Broker.Peers;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tiering.Rules;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>Compares the store with the catalog, and deletes what late writes of failed copies have left.</summary>
/// <remarks>
/// <para>An upload that has timed out can still reach the store after its segment was given up, and its objects would
/// stay for good. So the sweep lists the store, by default every six hours, and looks for objects that the catalog
/// lacks. These can also be the only copy of records that the catalog has forgotten. So the sweep deletes only what
/// <see cref="OrphanRule"/> allows, and reports the other segments.</para>
/// <para>It leaves the partitions that the metadata lacks to <see cref="DeletedTopics"/>, and the objects that the
/// store lacks to <see cref="CopyWatch"/>. See docs/internals/tiering.md.</para>
/// </remarks>
internal sealed class OrphanSweep(
    TierServices services, StoreGate gate, SegmentRemover remover, DeletedTopics deleted, CopyProbe probe)
{
    private const int MaxNamedSegments = 100;

    private volatile string[] _unlistedTopics = [];

    /// <summary>The topics with records that the catalog lacks, at the last run. Any thread.</summary>
    public IReadOnlyList<string> UnlistedTopics => _unlistedTopics;

    private DateTimeOffset Now => DateTimeOffset.FromUnixTimeMilliseconds(services.Time.ExpiryClockMs());

    public async Task RunAsync()
    {
        gate.Doubt();
        await gate.VerifyAsync();
        await services.Catalog.CatchUpAllAsync(services.Stopping);
        List<StoredObject> unlisted = [];
        HashSet<RemotePartition> gone = [];
        List<string> oldMarks = [];
        await foreach (ObjectEntry entry in services.Objects.ListAsync(services.KeyPrefix, services.Stopping))
        {
            if (services.Own.PartitionOf(entry.Key) is { } owner && DeletedTopics.IsGone(owner, services.Image()))
            {
                gone.Add(owner);
            }
            else if (ObjectNames.TryParse(entry.Key, services.KeyPrefix, out ObjectName name) && IsUnlisted(name))
            {
                unlisted.Add(new StoredObject(name, entry.Key, Now - entry.WrittenAt));
            }
            else if (entry.Key.StartsWith(services.Own.Deletions, StringComparison.Ordinal)
                && Now - entry.WrittenAt > OrphanRule.MarkLifetime)
            {
                oldMarks.Add(entry.Key);
            }
        }

        gone.ToList().ForEach(deleted.Report);

        // A copy is recorded in the catalog before its first write. So after this second catch-up, the catalog has each
        // upload that was running during the listing.
        await services.Catalog.CatchUpAllAsync(services.Stopping);
        await DeleteOrphansAsync(unlisted.Where(one => IsUnlisted(one.Name))
            .GroupBy(StemOf, StringComparer.Ordinal));
        gone.UnionWith(services.Catalog.Partitions.Where(one => DeletedTopics.IsGone(one, services.Image())));
        if (oldMarks.Except(gone.SelectMany(services.Own.DeletionsOf)).ToArray() is [_, ..] spent)
        {
            await services.Objects.DeleteAsync(spent, services.Stopping);
        }

        DateTimeOffset before = Now - OrphanRule.MaxUploadTime;
        foreach (RemotePartition partition in services.Catalog.Partitions)
        {
            await remover.AbortWritesAsync(
                ObjectNames.FolderOf(services.KeyPrefix, partition.Topic, partition.TopicId, partition.Index), before,
                services.Stopping);
        }
    }

    private static string StemOf(StoredObject stored) => stored.Key[..stored.Key.LastIndexOf('.')];

    private bool IsUnlisted(ObjectName name) =>
        services.Catalog.SegmentsOf(name.TopicId, name.Partition) is { } listed && listed.Find(name.SegmentId) is null;

    private async Task DeleteOrphansAsync(IEnumerable<IEnumerable<StoredObject>> segments)
    {
        (List<string> orphans, List<StoredObject> kept) = ([], []);
        foreach (IEnumerable<StoredObject> objects in segments)
        {
            // An upload writes the manifest last. A segment is whole if it has both its manifest and its log object,
            // because a restore can then read its records.
            StoredObject last = objects.MinBy(static one => one.Age.Ticks)!;
            bool hasRecords = objects.Any(static one => one.Key.EndsWith(ObjectNames.Log, StringComparison.Ordinal));
            bool isWhole = hasRecords
                && objects.Any(static one => one.Key.EndsWith(ObjectNames.Manifest, StringComparison.Ordinal));
            if (isWhole ? await IsReplacedAsync(last.Name) : await IsFailedUploadAsync(last, objects.Count()))
            {
                orphans.AddRange(objects.Select(static one => one.Key));
            }
            else if (isWhole || (hasRecords && last.Age > OrphanRule.MaxUploadTime))
            {
                kept.AddRange(objects);
            }
        }

        _unlistedTopics = [.. kept.Select(static one => one.Name.Topic).Distinct()];
        if (kept.Count > 0)
        {
            IEnumerable<string> named = kept.Select(static one => $"{StemOf(one)}.*").Distinct().Take(MaxNamedSegments);
            TierLogMessages.UnknownObjects(services.Logger, kept.Count, string.Join(", ", named));
        }

        if (orphans.Count > 0)
        {
            await services.Objects.DeleteAsync(orphans, services.Stopping);
            TierLogMessages.Swept(services.Logger, orphans.Count);
        }
    }

    private RemoteSegmentList ListOf(ObjectName name) =>
        services.Catalog.SegmentsOf(name.TopicId, name.Partition) ?? RemoteSegmentList.Empty;

    // Tests if the objects of an incomplete segment may be deleted. Under a hold they never may (LogStartAsync returns
    // null), because a log object without its manifest can be the only copy of its records, however old it is.
    private async Task<bool> IsFailedUploadAsync(StoredObject last, int count) => services.Catalog.IsComplete
        && await LogStartAsync(last.Name) is { } start
        && (OrphanRule.IsFragment(count, last.Age)
            || (OrphanRule.IsReplaced(last.Name.StartOffset, ListOf(last.Name), start)
                && Math.Max(last.Name.StartOffset, start) is var first
                && await probe.HasCopiesAsync(ListOf(last.Name), first, first)));

    // Tests if a whole, unlisted segment may be deleted. If this node has missed records of the catalog, other nodes
    // may list and use the segment. It may then be deleted only if it lies below the log start.
    private async Task<bool> IsReplacedAsync(ObjectName name) => await LogStartAsync(name) is { } start
        && await services.Segments.TryDescribeAsync(name, services.Stopping) is { } segment
        && OrphanRule.IsReplaced(segment, services.Catalog.IsComplete ? ListOf(name) : RemoteSegmentList.Empty, start)
        && await probe.HasCopiesAsync(ListOf(name), Math.Max(segment.StartOffset, start), segment.EndOffset);

    /// <summary>Returns the log start of the segment's partition. Returns null if the start is unknown, or if it does
    /// not prove that a user wants the earlier records deleted, as under a hold.</summary>
    private async Task<long?> LogStartAsync(ObjectName name)
    {
        MetadataImage image = services.Image();
        RemotePartition owner = new(name.Topic, name.TopicId, name.Partition);
        if (HoldRule.StateOf(image.Configs, name.Topic) == TieringState.Lost)
        {
            await HoldIfLostAsync(owner);
            return null;
        }

        if (image.Topics.Partition(name.TopicId, name.Partition) is not { } partition
            || await services.Own.IsHeldAsync(owner, services.Stopping))
        {
            return null;
        }

        var response = await services.Brokers.SendAsync<ListOffsetsResponse>(
            partition.Leader, PeerMessages.ListOffsets([(name.Topic, name.Partition)], PeerMessages.Earliest));
        return response is { Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None } start] }] }
            ? start.Offset
            : null;
    }

    // Puts a hold on a partition whose tiering the metadata has lost (HoldRule). Its leader would not do that, because
    // the catalog shows it no segments.
    private async Task HoldIfLostAsync(RemotePartition partition)
    {
        if (!await services.Own.IsHeldAsync(partition, services.Stopping)
            && HoldRule.StateOf((await services.CurrentImageAsync()).Configs, partition.Topic) == TieringState.Lost)
        {
            await services.Own.MarkAsync(services.Own.HoldOf(partition), services.Stopping);
        }
    }

    private sealed record StoredObject(ObjectName Name, string Key, TimeSpan Age);
}
