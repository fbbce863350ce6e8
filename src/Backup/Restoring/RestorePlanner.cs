using System.Globalization;
using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Format;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol.Scheduling;
using ConfigSource = KRaftSharp.Quorum.Configs.ConfigSource;
using LackKind = KRaftSharp.Quorum.Metadata.LackKind;
using TopicConfigs = KRaftSharp.Quorum.Configs.TopicConfigs;

namespace KRaftSharp.Backup.Restoring;

/// <summary>Makes the plan of a restore, and finds the reasons to refuse it before anything is written.</summary>
/// <remarks>It chooses the restore point (<see cref="PointChoice"/>), checks that the topics' names are free, finds the
/// pieces up to the <see cref="Cut"/>, and checks that their files exist. Then it describes the backup and the cluster
/// to <see cref="CopyPlan"/>, and asks the cluster whether it would create the topics. A dry run prints the plan and
/// ends there. docs/internals/backup-format.md follows one restore through these steps.</remarks>
internal sealed class RestorePlanner(BackupArchive archive, IRestoreTarget target, RestoreOptions options)
{
    private const string RetentionKey = "retention.ms";
    private const int MaxNamedTopics = 20;

    // A mistyped name is in no point, and must not make the command read all of a long backup.
    private const int MaxSearchedPoints = 500;

    public async Task<RestorePlan> PlanAsync(CancellationToken cancellation)
    {
        PointChoice choice = await PointChoice.FindAsync(archive, target, options, cancellation);
        try
        {
            return await PlanAsync(choice, cancellation);
        }
        catch (DamagedFileException damage) when (choice.IsResumed)
        {
            throw new BackupException(
                $"this continues from the restore point {PointTime.TextOf(choice.Point.Time)}, and {damage.Message}",
                "take the file from a copy of the backup. For another restore point, first delete the unfinished "
                + "topics");
        }
    }

    private async Task<RestorePlan> PlanAsync(PointChoice choice, CancellationToken cancellation)
    {
        BackupPoint point = choice.Point;
        SavedTopic[] saved = Array.FindAll(point.Topics, topic => options.Topics.Matches(topic.Name));
        await CheckNamesAsync(saved, choice, cancellation);
        Cut cut = choice.Between ?? Cut.At(point);
        RestoredPartition[][] partitions = Array.ConvertAll(saved, PartitionsOf);
        RestoredRecords records =
            await RestoredRecords.FindAsync(archive, [.. partitions.SelectMany(all => all)], cut, cancellation);
        if (!options.IsFromTier
            && await records.Files.FindDamageAsync(archive, readsAll: _ => false, cancellation) is [var damage, ..])
        {
            throw damage;
        }

        SavedGroup[] groups =
        [
            .. point.Groups.Select(group => group with
            {
                Offsets = Array.FindAll(group.Offsets, offset => records.Find(offset) is not null),
            }).Where(group => group.Offsets.Length > 0),
        ];
        Original original =
            await new RestoreFacts(archive, choice, options).ReadAsync(saved, partitions, groups, cancellation);
        long?[] lifted = [.. original.Topics.Zip(partitions, RetentionToLift)];
        original = original with { Topics = [.. original.Topics.Zip(lifted, Lift)] };
        Destination here = await target.DescribeAsync(original, choice.Foreign, cancellation);
        CopyPlan copy = CopyPlan.Of(original, here);
        if (copy.With(PlanResults.NoRoom).Any())
        {
            // The topics do not fit with the original's number of replicas. The records matter more, so the plan is
            // made again with the cluster's default number.
            here = here with { MaxReplicas = 0 };
            copy = CopyPlan.Of(original, here);
        }

        NewTopic[] creations =
        [
            .. original.Topics.Select(topic => new NewTopic(topic.NewName)
            {
                Partitions = topic.Partitions,
                ReplicationFactor = here.FactorOf(topic),
                Configs = copy.Configs[ConfigResource.Topic(topic.NewName)],
            }),
        ];
        AcceptedTopics accepted = await target.CheckAsync(choice.Id, creations, copy.Acls.Count > 0, cancellation);
        await NewOffsetsCopy.CheckSizesAsync(records, accepted.MaxBatchBytes, cancellation);
        RestoredTopic[] topics =
            [.. saved.Select((one, i) => new RestoredTopic(one.Name, accepted.Topics[i], partitions[i], lifted[i]))];
        return new RestorePlan(choice.Id, point, topics, records, choice.IsResumed)
        {
            Copy = CopyPlan.Of(original, here with { Gaps = [.. here.Gaps, .. accepted.Gaps] }),
            MaxBatchBytes = accepted.MaxBatchBytes,
            AcceptsLoss = options.AcceptsLoss,
            UsesNext = choice.Between is not null,
            Groups = groups,
            Lacks = choice.Lacks.Where(one => one.Lack.Kind is not (LackKind.Configs or LackKind.Unsaved))
                .ToLookup(one => options.NameOf(one.Topic), one => one.Lack),
            Quotas = options.RestoresAcls ? point.Quotas ?? [] : [],
        };
    }

    private static OriginalTopic Lift(OriginalTopic topic, long? retentionMs) => retentionMs is null
        ? topic
        : topic with
        {
            Configs =
            [
                new(RetentionKey, "-1", (sbyte)ConfigSource.DynamicTopic, false, false),
                .. topic.Configs.Where(entry => entry.Name != RetentionKey),
            ],
        };

    private RestoredPartition[] PartitionsOf(SavedTopic topic) =>
    [
        .. topic.Partitions.Select((saved, i) => new RestoredPartition(
            new TopicPartition(topic.Name, i), new TopicPartition(options.NameOf(topic.Name), i), saved)),
    ];

    /// <summary>Returns the time of the last point before this one that has a wanted topic, or null.</summary>
    private async Task<long?> FindEarlierAsync(BackupPoint chosen, CancellationToken cancellation)
    {
        PointList points = await archive.ListPointsAsync(cancellation);
        long? time = null;
        foreach (int[] numbers in points.Numbers.Where(number => number < chosen.Number).Reverse()
            .Take(MaxSearchedPoints).Chunk(FilesAhead.Width).TakeWhile(_ => time is null))
        {
            await PointList.ReadEachAsync(
                archive, numbers,
                point => time ??= point.Topics.Any(topic => options.Topics.Matches(topic.Name)) ? point.Time : null,
                cancellation);
        }

        return time;
    }

    private async Task CheckNamesAsync(SavedTopic[] saved, PointChoice choice, CancellationToken cancellation)
    {
        IEnumerable<string> known = choice.Point.Topics.Take(MaxNamedTopics).Select(topic => topic.Name);
        string hint =
            $"{(options.IsFromTier ? "your choice" : "the restore point")} has "
            + $"{Amounts.Of(choice.Point.Topics.Length, "topic")} ({string.Join(", ", known)}"
            + $"{(choice.Point.Topics.Length > MaxNamedTopics ? " and more" : "")})"
            + (options.IsFromTier ? "" : ". A deleted topic is in an earlier restore point: choose it with --until");
        if (saved.Length == 0 && options.Gaps.Concat(choice.Lacks.Select(one => LackText.ItemOf(one.Topic, one.Lack)))
            .FirstOrDefault(gap => gap.Kind == PlanKinds.Topic) is { } elsewhere)
        {
            throw new BackupException($"topic {elsewhere.Name}: {elsewhere.Detail}", elsewhere.Remedy!);
        }

        if (saved.Length == 0 && !options.IsFromTier && await FindEarlierAsync(choice.Point, cancellation) is { } time)
        {
            throw new DeletedTopicException(options.Topics.Text ?? ".*", time);
        }

        if (saved.Length == 0)
        {
            throw new BackupException(
                options.Topics.Text is { } text
                    ? $"no topic of the restore point matches '{text}'"
                    : "the restore point has no topic",
                hint);
        }

        if (options.Renames.Keys.Except(saved.Select(topic => topic.Name)).FirstOrDefault() is { } unknown)
        {
            throw new BackupException($"--rename names the topic {unknown}, which is not restored", hint);
        }

        string[] names = Array.ConvertAll(saved, topic => options.NameOf(topic.Name));
        if (names.GroupBy(name => name).FirstOrDefault(same => same.Count() > 1) is { } twice)
        {
            throw new BackupException($"two topics would get the name {twice.Key}", "choose another name");
        }

        if (Array.Find(names, name => !new TopicPattern(null).Matches(name)) is { } reserved)
        {
            throw new BackupException($"the name {reserved} is kept for the cluster itself", "choose another name");
        }

        if (Array.FindAll(names, choice.Foreign.Contains) is [_, ..] existing)
        {
            throw new BackupException(
                $"the cluster has {(existing.Length == 1 ? "the topic" : "the topics")} "
                + $"{string.Join(", ", existing)} already; nothing was changed",
                "choose other topics with --topics, or new names with --rename OLD=NEW. A restore that was stopped "
                + "continues only with the same --until, --topics, --rename and --new-offsets");
        }
    }

    /// <summary>Returns the topic's <c>retention.ms</c> if it could delete restored records.</summary>
    /// <remarks>The oldest timestamp of a piece can be that of a record before the log start. So in doubt, retention is
    /// turned off and the records are kept.</remarks>
    private long? RetentionToLift(OriginalTopic topic, RestoredPartition[] partitions)
    {
        // The saved topic can come from an earlier restore, whose note stays valid.
        SortedDictionary<string, string> configs = CopiedConfigs.Of(topic.Configs, ClusterDefaults.BuiltIn).Values;
        string? noted = topic.Configs.FirstOrDefault(entry => entry.Name == TopicConfigs.LiftedRetention)?.Value;
        return configs["cleanup.policy"].Contains("delete", StringComparison.Ordinal)
            && long.TryParse(noted ?? configs[RetentionKey], CultureInfo.InvariantCulture, out long retentionMs)
            && retentionMs >= 0
            && partitions.Min(partition => partition.MinTimestamp) < archive.Services.Time.WallClockMs() - retentionMs
                ? retentionMs
                : null;
    }
}
