using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;

namespace KRaftSharp.Backup.Tier;

/// <summary>Reconstructs one partition of tiered storage from the store alone: its segments, its leader epochs and its
/// log start.</summary>
/// <remarks>A running cluster has these facts in its catalog, the topic <c>__remote_log_metadata</c>. After the loss of
/// the cluster, only the objects are left: a manifest and an epoch file for each segment, and usually a description of
/// the log that its leader has written. See <see cref="TierBackup"/>.</remarks>
internal sealed class LogSurvey(StoredLog log, SegmentStore store, Retries retries)
{
    private const int Width = 8;

    public RemotePartition Partition => log.Partition;

    /// <summary>Null if the store has none, or a damaged one.</summary>
    public LogDescription? Description { get; private set; }

    /// <summary>The segments of all leaders whose manifest is sound.</summary>
    public StoredSegment[] Segments { get; private set; } = [];

    /// <summary>The first offset of each segment that has an unreadable object, with the error.</summary>
    public SortedDictionary<long, string> Unreadable { get; } = [];

    /// <summary>The leader epochs of the last leader that the store knows.</summary>
    public IReadOnlyList<EpochEntry> Epochs { get; private set; } = [];

    public long Start { get; private set; }

    /// <summary>True if a cluster has taken the store over, so that it can have two histories.</summary>
    public bool WasTakenOver { get; init; }

    /// <summary>The number of segments that are left out as a <see cref="FormerHistory"/>.</summary>
    public int FormerSegments { get; private set; }

    /// <summary>True if the error says that one object is missing or corrupt. Any other error is a failure of the
    /// store, and does not prove that records are lost.</summary>
    public static bool IsLoss(ObjectStoreException error) =>
        error.Error is ObjectStoreError.Missing or ObjectStoreError.Damaged;

    public async Task ReadAsync(OwnObjects own, string prefix, CancellationToken cancellation)
    {
        Description = await retries.RunAsync(() => own.ReadDescriptionAsync(Partition, cancellation), cancellation);
        ObjectName[] names =
            [.. log.Manifests.Select(one => ObjectNames.TryParse(one.Key, prefix, out var name) ? name : default)];
        var opened = new StoredSegment?[names.Length];
        await TaskGroup.ForEachAsync(
            [.. Enumerable.Range(0, names.Length)], Width,
            async (i, token) =>
                opened[i] = await TryAsync(names[i].StartOffset, () => OpenAsync(names[i], token), token),
            cancellation);
        HashSet<RemoteSegment> former = FindFormer(opened, own.DescriptionOf(Partition));
        Segments = [.. opened.OfType<StoredSegment>().Where(one => !former.Contains(one.Segment))];
        FormerSegments = former.Count;

        int described = Description?.Epochs is [.., var last] ? last.Epoch : -1;
        IReadOnlyList<EpochEntry>? newer =
            await NewestEpochsAsync(one => one.Epochs[^1].Epoch > described, cancellation);
        Epochs = newer ?? Description?.Epochs ?? [];
        if (log.IsHeld && newer is [var first, ..])
        {
            // The partition has a hold, so the store keeps older segments that the log itself no longer knew when it
            // wrote the newer ones. Their epochs must be taken from the older segments.
            IReadOnlyList<EpochEntry> older =
                await NewestEpochsAsync(one => one.EndOffset < first.StartOffset, cancellation) ?? [];
            Epochs = [.. older.Where(entry => entry.Epoch <= first.Epoch).UnionBy(newer, entry => entry.Epoch)];
        }

        // A segment's epoch file begins at the offset that was the log start when the segment was uploaded. If that
        // file is newer than the description, it can show a later log start.
        Start = Math.Max(
            Description?.Start ?? names.Select(name => name.StartOffset).DefaultIfEmpty().Min(),
            newer is null ? 0 : Epochs[0].StartOffset);
    }

    /// <param name="opened">One for each manifest.</param>
    private HashSet<RemoteSegment> FindFormer(StoredSegment?[] opened, string descriptionKey) =>
        !WasTakenOver || Description is null ? [] : FormerHistory.Find(
            from pair in opened.Zip(log.Manifests)
            where pair.First is not null
            select (pair.First!.Segment, pair.Second.WrittenAt),
            Description, Array.Find(log.Objects, entry => entry.Key == descriptionKey).WrittenAt);

    private async Task<StoredSegment> OpenAsync(ObjectName name, CancellationToken cancellation)
    {
        (RemoteSegment segment, string? keyId) = await store.DescribeAsync(name, cancellation);
        try
        {
            return await store.OpenAsync(segment, cancellation);
        }
        catch (ObjectStoreException error) when (error.Error == ObjectStoreError.Damaged && keyId is not null)
        {
            throw new BackupException(
                $"{segment} is encrypted, and the key pair '{keyId}' is missing or does not fit",
                "add --store-config with a file that has the rsm.config.encryption settings of the brokers");
        }
    }

    private async Task<IReadOnlyList<EpochEntry>?> NewestEpochsAsync(
        Func<RemoteSegment, bool> counts, CancellationToken cancellation)
    {
        foreach (RemoteSegment segment in Segments.Select(one => one.Segment).Where(counts)
            .OrderByDescending(one => one.Epochs[^1].Epoch).ThenByDescending(one => one.EndOffset))
        {
            if (await TryAsync(segment.StartOffset, () => store.ReadEpochsAsync(segment, cancellation), cancellation)
                is { } epochs)
            {
                return epochs;
            }
        }

        return null;
    }

    private async Task<T?> TryAsync<T>(long offset, Func<Task<T>> read, CancellationToken cancellation)
        where T : class
    {
        try
        {
            return await retries.RunAsync(read, cancellation);
        }
        catch (ObjectStoreException error) when (IsLoss(error))
        {
            lock (Unreadable)
            {
                Unreadable[offset] = error.Message;
            }

            return null;
        }
    }
}
