using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using TopicConfigs = KRaftSharp.Quorum.Configs.TopicConfigs;

namespace KRaftSharp.Backup.Restoring;

/// <summary>Carries out a <see cref="RestorePlan"/>: it creates the topics as unfinished, writes the records, commits
/// the group offsets, and adds ACLs and quotas. The topics are finished last, so that a kill at any step leaves a
/// restore that the same command continues.</summary>
internal static class RestoreRun
{
    private const int GroupWidth = 8;

    /// <summary>Returns the number of groups that have received their offsets.</summary>
    public static async Task<int> RunAsync(
        RestorePlan plan, IRestoreTarget target, BackupServices services, CancellationToken cancellation)
    {
        NewTopic[] topics = Array.ConvertAll(plan.Topics, topic => topic.Creation);
        await target.BeginAsync(plan.Id, topics, cancellation);
        Func<RestoredPartition, OffsetAndMetadata, OffsetAndMetadata> translate =
            static (partition, offset) => CopiedOffsets.Of(offset, partition.End);
        if (target.KeepsOffsets)
        {
            await new SameOffsetsCopy(plan.Records, target).RunAsync(cancellation);
        }
        else
        {
            translate = await new NewOffsetsCopy(plan, target).RunAsync(cancellation);
        }

        foreach ((string topic, int count) in plan.Records.AbortedCommits)
        {
            services.Warn($"topic {topic}: aborted {Amounts.Of(count, "committed transaction")}, counted in each "
                + "partition, because their producers had a commit that is only partly before the restored time");
        }

        int restored = 0;
        await TaskGroup.ForEachAsync(
            plan.Groups, GroupWidth,
            async (group, token) =>
            {
                Dictionary<TopicPartition, OffsetAndMetadata> offsets = [];
                foreach (SavedOffset saved in group.Offsets)
                {
                    RestoredPartition partition = plan.Records.Find(saved)!;
                    offsets[partition.Target] = translate(partition, new(saved.Offset, saved.Metadata));
                }

                if (plan.Copy.Configs[ConfigResource.Group(group.Id)] is { Count: > 0 } configs
                    && await target.TrySetAsync(ConfigResource.Group(group.Id), configs, token) is { } reason)
                {
                    string values = string.Join(", ", configs.Select(one => $"{one.Key}={one.Value}"));
                    services.Warn($"group {group.Id} does not get {values}: {reason}");
                }

                if (await target.TryCommitAsync(group, offsets, token))
                {
                    Interlocked.Increment(ref restored);
                }
                else
                {
                    services.Warn($"group {group.Id} has members, or its type does not fit here: it gets no offsets");
                }
            },
            cancellation);
        if (restored < plan.Groups.Length && !plan.AcceptsLoss)
        {
            throw new BackupException(
                $"the offsets of {Amounts.Of(plan.Groups.Length - restored, "group")} are not restored",
                "stop the members and run the command again, or add --accept-loss");
        }

        // Apache Kafka and older releases reject this note. 'apply' then keeps the records for want of one.
        foreach (RestoredTopic topic in plan.Topics.Where(topic => topic.LiftedRetentionMs is not null))
        {
            Dictionary<string, string> note = new() { [TopicConfigs.LiftedRetention] = $"{topic.LiftedRetentionMs}" };
            await target.TrySetAsync(ConfigResource.Topic(topic.Creation.Name), note, cancellation);
        }

        await target.AddRightsAsync([.. plan.Copy.Acls], plan.Quotas, cancellation);
        await target.FinishAsync(plan.Id, topics, plan.Lacks, cancellation);
        return restored;
    }
}
