using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Format;
using KRaftSharp.Log.Remote;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Backup.Creating;

/// <summary>The failure of a run of <c>backup create</c> that finds no topic to save, or does not find the existing
/// backup in the store. A later run can succeed.</summary>
internal sealed class NoPointException(string cause, string hint)
    : BackupException($"{cause}, so no restore point was added", hint);

/// <summary>Checks that a new restore point does not protect less than the previous one without anybody noticing.
/// </summary>
/// <remarks>A scheduled backup can succeed for months and be useless: its volume is not mounted, its user has lost the
/// right to see a topic, or the store has expired an old file. Each method here finds one such case, and refuses the
/// run, warns, or copies the records again. See docs/recover/backup.md.</remarks>
internal static class Coverage
{
    /// <summary>Refuses to begin a new backup in the place of one that is known to exist.</summary>
    /// <param name="way">The end of the hint, which tells the user how to begin a new backup on purpose.</param>
    public static async Task RequireBackupAsync(BackupArchive archive, string way, CancellationToken cancellation)
    {
        try
        {
            if ((await archive.ListPointsAsync(cancellation)).Numbers.Count > 0)
            {
                return;
            }
        }
        catch (ObjectStoreException error) when (error.Error == ObjectStoreError.NoStore)
        {
            // A missing folder has the same causes as an empty one.
        }

        throw new NoPointException(
            $"the backup is missing from {archive.Name}",
            $"check that its volume is mounted. To begin a new backup there, {way}");
    }

    /// <summary>Names the topics that a point lacks, and returns its summary with their numbers.</summary>
    /// <exception cref="NoPointException">The point would be empty.</exception>
    public static PointSummary CheckTopics(
        BackupPoint point, TopicPattern pattern, BackupPoint? previous, Action<string> warn)
    {
        string[] names = Array.ConvertAll(point.Topics, topic => topic.Name);
        string[] dropped = [.. (previous?.Topics ?? []).Select(topic => topic.Name).Except(names)];
        foreach (string topic in dropped)
        {
            warn($"topic {topic} is in the previous restore point, and is no longer saved: " + (pattern.Matches(topic)
                ? "it is deleted, or hidden from this user"
                : "--topics does not match it"));
        }

        if (names.Length == 0)
        {
            throw new NoPointException(
                pattern.Text is null ? "this user sees no topic in the cluster" : $"no topic matches '{pattern.Text}'",
                "--topics must match whole names, and a cluster hides the topics on which the user lacks DESCRIBE");
        }

        List<string> unmatched = pattern.Unmatched([.. names, .. dropped]);
        unmatched.ForEach(part => warn($"no topic matches '{part}' of --topics, so nothing is saved for it"));
        List<PointLack> lacks = [.. PointLack.Of(point, next: null, point.Time)];

        // A lack is a note that a topic misses records. One that an operator has accepted stays for ever, so only the
        // first point that has it warns. Each restore names it again.
        HashSet<PointLack> known = [.. previous is null ? [] : PointLack.Of(previous, next: null, previous.Time)];
        lacks.FindAll(lack => lack.IsLoss || !known.Contains(lack))
            .ForEach(lack => warn($"topic {lack.Topic}: {LackText.DetailOf(lack.Lack)}"));
        VanishedRecords[] vanished = Array.FindAll(point.Vanished ?? [], one => one.HoldsPoint);
        Array.ForEach(vanished, one => warn($"topic {one.Topic}: {one.Describe()}" + (pattern.Matches(one.Topic)
            ? ""
            : ". --topics does not match this topic, so add its name there for the run that accepts the loss")));
        if (vanished.Length > 0)
        {
            warn("to get the lost records back, run 'kraftsharp restore URL --topics TOPIC --rename TOPIC=NEW --until "
                + "TIME' with that time. Afterwards, or to give them up, run 'kraftsharp backup create' once with "
                + "--accept-loss, which covers the topics that --topics matches. Until then, a prune keeps that "
                + "restore point and all later ones. After a return to a disk snapshot, check the compacted topics "
                + "too, because their loss can go unnoticed");
        }

        return point.Summary with
        {
            MissingTopics = dropped.Length + unmatched.Count,
            Unmatched = pattern.Unmatched(names).Count,
            IncompleteTopics = lacks.Where(lack => lack.IsLoss).Select(lack => lack.Topic)
                .Union(vanished.Where(one => !one.IsDoubt).Select(one => one.Topic)).Count(),
        };
    }

    /// <summary>Returns the <see cref="BackupPoint.Absent"/> of a new point: the topics that earlier points have, that
    /// this one lacks, and that the cluster may still have.</summary>
    public static async Task<PointLack[]?> FindAbsentAsync(
        BackupPoint point, TopicPattern pattern, BackupPoint? previous, IBackupSource source,
        CancellationToken cancellation)
    {
        PointLack[] absent =
        [
            .. (previous?.Topics ?? [])
                .Select(topic => new PointLack(topic.Name, new(LackKind.Unsaved, TimeMs: previous!.Time)))
                .Concat(previous?.Absent ?? []).ExceptBy(point.Topics.Select(topic => topic.Name), one => one.Topic),
        ];
        if (absent.Length == 0)
        {
            return null;
        }

        // The cluster does not say whether a topic exists if the user may not describe it. If --topics still matches
        // such a topic, it has probably been deleted together with its ACLs, so its absence counts as accepted.
        HashSet<string> deleted = await source.FindDeletedAsync([.. absent.Select(one => one.Topic)], cancellation);
        return
        [
            .. from one in absent
               where !deleted.Contains(one.Topic)
               select one with { Lack = one.Lack with { IsAccepted = pattern.Matches(one.Topic) } },
        ];
    }

    /// <summary>Makes each partition whose earlier files are missing from the store start again with a whole copy.
    /// </summary>
    public static List<PartitionPlan> Mend(
        List<PartitionPlan> plans, EarlierFiles files, Func<PartitionPlan, PartitionPlan> copyAgain,
        Action<string> warn)
    {
        foreach (var topic in plans.Where(plan => DamageOf(plan) is not null).GroupBy(plan => plan.Topic.Name))
        {
            warn($"{DamageOf(topic.First())!.Message}, so this restore point copies "
                + $"{Amounts.Of(topic.Count(), "partition")} of topic {topic.Key} again. Earlier restore points "
                + "need that file: check the store's lifecycle rules, and run 'kraftsharp backup verify'");
        }

        return plans.ConvertAll(plan => DamageOf(plan) is null ? plan : copyAgain(plan));

        DamagedFileException? DamageOf(PartitionPlan plan) =>
            plan.Continues ? files.FindDamage(plan.Partition, plan.Start) : null;
    }
}
