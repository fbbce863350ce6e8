using KRaftSharp.Backup.Restoring;
using KRaftSharp.Operations;

namespace KRaftSharp.Tests.Property.Backup;

public sealed class StandbyBackupTests
{
    [Fact]
    public void Restore_OfACopy_NamesTheMirrorOnlyForTimesThatItsPointsLack()
    {
        BackupWorld world = new(seed: 1);
        world.Source.Load.Run(30);
        foreach (long ageMs in (long[])[0, 30_000, 0])
        {
            world.Time.Advance(60_000);
            foreach (string topic in world.Source.Load.Topics.Keys)
            {
                world.Source.Origins[topic] = new() { Mirror = "east", CompleteAgeMs = ageMs };
            }

            world.Warnings.Clear();
            world.Create();
            Assert.Equal(ageMs > 0, world.Points[^1].Point.Summary.IncompleteTopics > 0);
            Assert.Equal(ageMs > 0, world.Warnings.Exists(one => one.Contains("'east'", StringComparison.Ordinal)));
        }

        long behind = world.Points[1].Point.Time;

        Assert.Equal((false, true, false), (Lacks(behind - 40_000), Lacks(behind - 20_000), Lacks(behind + 1)));

        // The model also deletes topics, and no later point makes up for those.
        bool Lacks(long until) => world.Run(() => PointChoice.FindAsync(
            world.Archive, new TargetCluster(keepsOffsets: true), new(new TopicPattern(null)) { Until = until },
            default)).Lacks.Any(lack => world.Points[^1][new(lack.Topic, 0)] is not null);
    }
}
