using System.Globalization;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Server.Backup.Archive;
using KRaftSharp.Server.Backup.Format;
using KRaftSharp.Server.Operations;

namespace KRaftSharp.Server.Backup.Restoring;

/// <summary>Makes the plan of a restore, and finds the reasons to refuse it before anything is written.</summary>
internal sealed class RestorePlanner(BackupArchive archive, IRestoreTarget target, RestoreOptions options)
{
    private const string RetentionKey = "retention.ms";
    private const int MaxNamedTopics = 20;

    public async Task<RestorePlan> PlanAsync(CancellationToken cancellation)
    {
        PointChoice choice = await PointChoice.FindAsync(archive, target, options, cancellation);
        BackupPoint point = choice.Point;
        SavedTopic[] saved = Array.FindAll(point.Topics, topic => options.Topics.Matches(topic.Name));
        CheckNames(saved, choice);
        Cut cut = choice.Between ?? Cut.At(point);
        RestoredPartition[][] partitions = Array.ConvertAll(saved, PartitionsOf);
        RestoredRecords records =
            await RestoredRecords.FindAsync(archive, [.. partitions.SelectMany(all => all)], cut, cancellation);
        IEnumerable<SavedGroup> groups = point.Groups.Select(
            group => group with { Offsets = Array.FindAll(group.Offsets, offset => records.Find(offset) is not null) });
        RestorePlan plan = new(choice.Id, point, [.. saved.Zip(partitions, Plan)], records, choice.IsResumed)
        {
            UsesNext = choice.Between is not null,
            Groups = [.. groups.Where(group => group.Offsets.Length > 0)],
            Acls = options.RestoresAcls ? [.. Readable(point.Acls, "ACLs").Where(IsChosen).Select(Renamed)] : [],
            Quotas = options.RestoresAcls ? Readable(point.Quotas, "quotas") : [],
        };
        int replicas = await target.CheckAsync(
            plan.Id, Array.ConvertAll(plan.Topics, topic => topic.Creation), plan.Acls.Length > 0, cancellation);
        if (replicas > 0 && saved.Max(topic => topic.Replicas) is var most && most > replicas)
        {
            archive.Services.Warn($"the topics get this cluster's default of {Amounts.Of(replicas, "replica")}, and "
                + $"had up to {most}; 'kraftsharp partitions reassign --replication-factor' adds more");
        }

        return plan;
    }

    private RestoredPartition[] PartitionsOf(SavedTopic topic) =>
    [
        .. topic.Partitions.Select((saved, i) => new RestoredPartition(
            new TopicPartition(topic.Name, i), new TopicPartition(options.NameOf(topic.Name), i), saved)),
    ];

    private void CheckNames(SavedTopic[] saved, PointChoice choice)
    {
        IEnumerable<string> known = choice.Point.Topics.Take(MaxNamedTopics).Select(topic => topic.Name);
        string hint = $"the point has {Amounts.Of(choice.Point.Topics.Length, "topic")} ({string.Join(", ", known)}"
            + $"{(choice.Point.Topics.Length > MaxNamedTopics ? " and more" : "")}). "
            + "A topic that was deleted is in an earlier point: choose it with --until";
        if (saved.Length == 0)
        {
            throw new BackupException(
                options.Topics.Text is { } text ? $"no topic of the point matches '{text}'" : "the point has no topic",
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

    private RestoredTopic Plan(SavedTopic topic, RestoredPartition[] partitions)
    {
        CopiedConfigs copied = CopiedConfigs.Of(
            topic.Configs.Select(one => new ConfigEntry(one.Name, one.Value, (sbyte)one.Source, false, false)));
        foreach (string config in copied.Skipped)
        {
            archive.Services.Warn($"topic {topic.Name}: the config {config} is not known here, and is left out");
        }

        Dictionary<string, string> configs = new(copied.Values);
        long? lifted = null;
        if (configs["cleanup.policy"].Contains("delete", StringComparison.Ordinal)
            && long.TryParse(configs[RetentionKey], CultureInfo.InvariantCulture, out long retentionMs)
            && retentionMs >= 0
            && partitions.Min(partition => partition.MinTimestamp) < archive.Services.Time.WallClockMs() - retentionMs)
        {
            (lifted, configs[RetentionKey]) = (retentionMs, "-1");
        }

        NewTopic creation = new(options.NameOf(topic.Name)) { Partitions = partitions.Length, Configs = configs };
        return new RestoredTopic(topic.Name, creation, partitions, lifted);
    }

    private T[] Readable<T>(T[]? saved, string kind)
    {
        if (saved is null)
        {
            archive.Services.Warn($"the point has no {kind}: the login of 'backup create' could not read them");
        }

        return saved ?? [];
    }

    private static bool NamesOneTopic(SavedAcl acl) => acl is
    { ResourceType: (int)AclResourceType.Topic, PatternType: (int)AclPatternType.Literal, ResourceName: not "*" };

    private bool IsChosen(SavedAcl acl) =>
        !NamesOneTopic(acl) || options.Topics.Text is null || options.Topics.Matches(acl.ResourceName);

    private SavedAcl Renamed(SavedAcl acl) =>
        NamesOneTopic(acl) ? acl with { ResourceName = options.NameOf(acl.ResourceName) } : acl;
}
