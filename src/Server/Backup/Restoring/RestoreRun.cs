using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Server.Backup.Format;
using KRaftSharp.Server.Backup.Running;
using KRaftSharp.Server.Operations;

namespace KRaftSharp.Server.Backup.Restoring;

/// <summary>Carries out a plan. The topics are finished last, so that a kill at any step leaves a restore that the
/// same command continues.</summary>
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

                if (await target.TryCommitAsync(group.Id, offsets, token))
                {
                    Interlocked.Increment(ref restored);
                }
                else
                {
                    services.Warn($"group {group.Id} has members or is a share group, so its offsets are not restored");
                }
            },
            cancellation);
        await target.AddRightsAsync(plan.Acls, plan.Quotas, cancellation);
        await target.FinishAsync(plan.Id, topics, cancellation);
        return restored;
    }
}
