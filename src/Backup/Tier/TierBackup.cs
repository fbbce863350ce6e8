using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Creating;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Restoring;
using KRaftSharp.Backup.Running;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Backup.Tier;

/// <summary>Presents the store of tiered storage as a backup with one restore point, so that the ordinary restore can
/// read it.</summary>
/// <remarks>If a cluster is lost and has no backup, its store still has the uploaded segments of the tiered topics.
/// <see cref="TierContents"/> lists them, a <see cref="LogSurvey"/> puts those of each partition in order,
/// <see cref="LogPieces"/> checks their batches, and <see cref="PointView"/> shows the result as the files of a backup.
/// <see cref="TierGaps"/> tells the user what is missing, such as the records that were not uploaded yet. See
/// docs/recover/object-storage.md.</remarks>
/// <param name="Gaps">All that the store lacks of the chosen topics.</param>
internal sealed record TierBackup(BackupArchive Archive, PlanItem[] Gaps)
{
    private const int Width = 4;
    private const int MaxNamedTopics = 20;

    /// <summary>Reads and checks all segments of the chosen topics, so that each loss is known before a restore.
    /// </summary>
    /// <returns>Null if the store has no tiered topic.</returns>
    public static async Task<TierBackup?> TryOpenAsync(
        BackupArchive store, LayoutOptions layout, RestoreOptions options, CancellationToken cancellation)
    {
        TierContents contents = await TierContents.ListAsync(store, layout.KeyPrefix, cancellation);
        if (contents is { Topics: [], Deleted: [] })
        {
            return null;
        }

        StoredTopic[] topics = Choose(contents, options, store.Name);
        (string Topic, StoredLog Log)[] logs =
            [.. topics.SelectMany(topic => topic.Logs.Select(log => (topic.Label, log)))];
        BackupServices services = store.Services;
        Retries retries = new(services, services.RetryMs);
        SegmentStore segments = new(store.Store, layout);
        LogSurvey[] surveys = Array.ConvertAll(
            logs, one => new LogSurvey(one.Log, segments, retries) { WasTakenOver = contents.WasTakenOver });
        await TaskGroup.ForEachAsync(
            surveys, Width, (one, token) => one.ReadAsync(contents.Own, layout.KeyPrefix, token), cancellation);

        services.Progress.Start(surveys.SelectMany(one => one.Segments).Sum(one => (long)one.Segment.SizeBytes));
        FileBuffers buffers = new(Width, services);
        var found = new LogPieces[logs.Length];
        await TaskGroup.ForEachAsync(
            [.. Enumerable.Range(0, logs.Length)], Width,
            async (i, token) =>
            {
                byte[] buffer = await buffers.RentAsync(0, token);
                found[i] = await LogPieces.FindAsync(surveys[i], services, retries, buffer, token);
                buffers.Return(buffer);
            },
            cancellation);

        // The point's time is that of the newest segment, and not the present. It is part of the restore's id, which
        // must be the same in a run that continues another.
        long time = logs.SelectMany(one => one.Log.Manifests).DefaultIfEmpty(logs[0].Log.Objects[0])
            .Max(entry => entry.WrittenAt.ToUnixTimeMilliseconds());
        ILookup<string, LogPieces> read = logs.Zip(found).ToLookup(one => one.First.Topic, one => one.Second);
        IEnumerable<StoredTopic> ambiguous =
            contents.Topics.Except(topics).Where(topic => topic.IsMeantBy(options.Topics.Matches));
        return new TierBackup(
            new BackupArchive(new PointView(store.Name, contents.Owner ?? "", Math.Max(time, 0), read), services),
            [.. TierGaps.Of(read, contents.Deleted.Where(options.Topics.Matches), ambiguous)]);
    }

    /// <summary>For a URL that has both a backup and tiered storage, returns an item of the plan for each chosen topic
    /// in tiered storage. The user must then say which of the two is meant.</summary>
    public static async Task<PlanItem[]> FindBesideAsync(
        BackupArchive store, LayoutOptions layout, RestoreOptions options, CancellationToken cancellation) =>
        !await BackupOwner.HasTierAsync(store, layout.KeyPrefix, cancellation) ? [] :
        [
            .. from topic in (await TierContents.ListAsync(store, layout.KeyPrefix, cancellation)).Topics
               where topic.IsMeantBy(options.Topics.Matches)
               select PlanItem.Lost(
                   PlanKinds.Topic, topic.Label, "the URL has it in tiered storage, and also has a backup",
                   "Choose with --from backup or --from tier"),
        ];

    private static StoredTopic[] Choose(TierContents contents, RestoreOptions options, string store)
    {
        if (options.Until is not null || options.RestoresAcls)
        {
            throw new BackupException(
                $"{store} is a store of tiered storage, which has no earlier restore points and no ACLs",
                "leave out --until and --acls");
        }

        string[] names =
        [
            .. contents.Topics.Select(topic => topic.Label),
            .. contents.Deleted.Select(name => $"{name} (being deleted, so not restored)"),
        ];
        return Array.FindAll(contents.Topics, topic => options.Topics.Matches(topic.Label)) is [_, ..] chosen
            ? chosen
            : throw new BackupException(
                $"no topic of the store matches '{options.Topics.Text}'",
                $"it has {string.Join(", ", names.Take(MaxNamedTopics))}"
                + (names.Length > MaxNamedTopics ? " and more" : ""));
    }
}
