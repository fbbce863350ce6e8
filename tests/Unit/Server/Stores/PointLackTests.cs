using KRaftSharp.Backup.Format;

namespace KRaftSharp.Tests.Unit.Server.Stores;

public sealed class PointLackTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Of_TombstonesMayBeMissing_NamesTheTopic(bool byMirror)
    {
        SavedTopic topic = new("keys", "", 1, [], [new(1, 0, 0, -1, 0, null, []) { MayLackTombstones = !byMirror }])
        {
            Origin = new("east", "", 0, IsBehind: false, Lost: 0, MayLackTombstones: byMirror),
        };
        BackupPoint point = new(new(1, 0, "", 1, 0, 0), "", [topic], [], null, null);

        PointLack lack = Assert.Single(PointLack.Of(point, next: null, point.Time));

        Assert.Equal(("keys", byMirror), (lack.Topic, lack.IsLoss));
    }
}
