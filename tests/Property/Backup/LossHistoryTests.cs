using KRaftSharp.Backup.Format;
using KRaftSharp.Client;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol.Primitives;
using Xunit.Sdk;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>Generated histories in which a cluster loses disks, returns to snapshots and elects uncleanly, among
/// retention, compaction, deletions and ordinary elections. Any run of the backup and any prune can be killed.
/// </summary>
public sealed class LossHistoryTests
{
    private const string Named = "a restore has each record of an earlier point, or names the point that has it";
    private const string NoAlarm = "only a lost batch raises an alarm";

    [Fact]
    [Trait("Category", "Slow")]
    public void Restore_AfterLostDisksAndUncleanElections_HasEachSavedRecordOrNamesItsPoint()
    {
        int losses = 0;
        foreach (int seed in Enumerable.Range(GeneratedValues.First(0), 40))
        {
            try
            {
                losses += Run(new BackupWorld((ulong)seed), new Prng(~(ulong)seed));
            }
            catch (XunitException failed)
            {
                Assert.Fail($"seed {seed}: {failed}");
            }
        }

        Assert.True(losses > 0);
    }

    /// <summary>Returns the number of losses that the restores had to name.</summary>
    private static int Run(BackupWorld world, Prng random)
    {
        List<(string Topic, long Time)> open = [];
        List<SeenPoint> all = [];
        TargetCluster? before = null;
        int losses = 0;
        for (int round = 0; round < 12; round++)
        {
            world.Source.Load.Run(random.Below(60) + (round == 0 ? 30 : 0));
            if (random.Below(3) == 0)
            {
                world.Source.Load.LoseDisks();
                world.Source.Load.Run(random.Below(2) * random.Below(200));
            }

            bool accepts = random.Below(5) == 0;
            world.Create(random.Below(5) == 0 ? random.Below(60) : int.MaxValue, accepts);
            if (world.Points is not [.., var now] || now == all.LastOrDefault())
            {
                continue;
            }

            open.RemoveAll(_ => accepts);
            if (all is [.., var previous])
            {
                // A topic that was deleted during the run can still be in its point.
                string[] lacking =
                    [.. LackingTopics(previous, before!, now, Restore(world)).Intersect(world.Source.Load.Topics.Keys)];
                open.AddRange(lacking.Select(topic => (topic, previous.Point.Time)));
                losses += lacking.Length;
                CheckAlarms(all, now);
            }

            all.Add(now);
            if (random.Below(3) == 0)
            {
                world.Prune(long.MaxValue, random.Below(3) == 0 ? random.Below(60) : int.MaxValue);
            }

            before = Restore(world);
            foreach ((string topic, long time) in open)
            {
                Assert.True(
                    before.Gaps.Any(gap => gap.Name == topic && gap.Result == PlanResults.Lost
                        && gap.Remedy!.Contains($"--until {PointTime.TextOf(time)}", StringComparison.Ordinal))
                    && world.Points.Exists(one => one.Point.Time == time),
                    $"{Named}: {topic} at {time}");
            }

            Assert.Empty(world.Verify().Damage);
        }

        return losses;
    }

    private static TargetCluster Restore(BackupWorld world)
    {
        TargetCluster target = new(keepsOffsets: true);
        Assert.True(world.Restore(target, until: null));
        return target;
    }

    /// <summary>Returns the topics in which the later restore lacks a record of the earlier one, although nobody has
    /// deleted the topic, the log does not start after the record, and the cleaner has not removed it.</summary>
    private static IEnumerable<string> LackingTopics(
        SeenPoint previous, TargetCluster earlier, SeenPoint now, TargetCluster later) => (
        from topic in previous.Point.Topics
        where Array.Exists(now.Point.Topics, one => one.Id == topic.Id)
        from index in Enumerable.Range(0, topic.Partitions.Length)
        let partition = new TopicPartition(topic.Name, index)
        let source = now.Logs[partition]
        let cleaned = source.IsCompacted ? source.History.SelectMany(batch => batch.Records) : []
        where earlier.Logs[partition].Records.Except(later.Logs[partition].Records).Except(cleaned)
            .Any(record => record.Offset >= Math.Max(earlier.Logs[partition].Start, later.Logs[partition].Start))
        select topic.Name).Distinct();

    private static void CheckAlarms(List<SeenPoint> earlier, SeenPoint now)
    {
        foreach (VanishedRecords note in now.Point.Vanished!.Where(one => one.Point == earlier[^1].Point.Number))
        {
            Assert.All(note.Ranges, range => Assert.True(HasLostBatch(note, range), $"{NoAlarm}: {note.Describe()}"));
        }

        bool HasLostBatch(VanishedRecords note, VanishedRange range)
        {
            TopicPartition partition = new(note.Topic, range.Partition);
            return Array.Exists(now.Point.Topics, topic => topic.Id == note.TopicId) && earlier
                .Where(one => Array.Exists(one.Point.Topics, topic => topic.Id == note.TopicId))
                .Where(one => one[partition] is not null)
                .SelectMany(one => one.Logs[partition].History.Where(batch => batch.BaseOffset < one[partition]!.End))
                .Except(now.Logs[partition].History).Any();
        }
    }
}
