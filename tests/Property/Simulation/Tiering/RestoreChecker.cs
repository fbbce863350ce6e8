using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Restoring;
using KRaftSharp.Backup.Running;
using KRaftSharp.Backup.Tier;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Backup;

namespace KRaftSharp.Tests.Property.Simulation.Tiering;

/// <summary>Restores a topic that has nothing local from the store alone, and compares it with its leader's log.
/// </summary>
internal sealed class RestoreChecker(MemoryStore store)
{
    /// <summary>Describes a difference, or returns null.</summary>
    public string? Check(TieredTopic topic)
    {
        if (topic.Leader is not (_, Partition leader))
        {
            return $"{topic} has no leader";
        }

        string key = new OwnObjects(store, "").DescriptionOf(new(topic.Name, leader.TopicId, 0));
        if (store[key] is not { } description)
        {
            return $"{topic} has no description";
        }

        long start = leader.Log.LogStartOffset;
        WrittenBatch[] expected = [.. topic.Branch(leader.View.LeaderEpoch, start)];
        string? difference = Compare(topic.Name, start, expected);

        // Only a description shows a moved start, and an unclean leader without uploads.
        if (difference is null && !topic.MayLoseItsStart && expected is [.., var last]
            && (!topic.IsUnclean || last.Epoch == leader.View.LeaderEpoch))
        {
            store[key] = null;
            difference = Compare(topic.Name, start, expected);
            store[key] = description;
        }

        return difference;
    }

    private string? Compare(string topic, long start, WrittenBatch[] batches)
    {
        (TargetLog log, PlanItem[] gaps) = new BackupWorld(1).Run(() => RestoreAsync(topic));
        (long, string)[] expected = [.. batches.Where(one => one.Marker is null).SelectMany(one => one.Records)];
        return log.Start == start && log.Records.Select(one => (one.Offset, one.Value ?? "")).SequenceEqual(expected)
            ? Array.Find(gaps, gap => gap.Result == PlanResults.Lost)?.Detail
            : $"{topic} has {expected.Length} records from {start}, its restore {log.Records.Count} from {log.Start}";
    }

    private async Task<(TargetLog, PlanItem[])> RestoreAsync(string topic)
    {
        BackupServices services = new(new ManualTime(), new Prng(1), _ => { }) { FileBytes = 1500 };
        RestoreOptions options = new(new TopicPattern(topic));
        TargetCluster target = new(keepsOffsets: true);
        TierBackup tier = (await TierBackup.TryOpenAsync(new BackupArchive(store, services), new(), options, default))!;
        await RestoreRun.RunAsync(
            await new RestorePlanner(tier.Archive, target, options).PlanAsync(default), target, services, default);
        return (target.Logs.Values.Single(), tier.Gaps);
    }
}
