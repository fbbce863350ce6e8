using KRaftSharp.Backup.Creating;
using KRaftSharp.Backup.Format;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>A backup meets a cluster that has the id and the addresses of its newest point.</summary>
public sealed class ClusterContinuityTests
{
    private const long Early = -5;
    private const long Late = 4_000_000_000_000;

    private readonly BackupWorld _world = new(seed: 1);

    [Theory]
    [InlineData(Early, null, Late, null)]
    [InlineData(Early, null, Early - 1, null)] // another site, which is older
    [InlineData(null, null, Late, null)] // a point of release 0.5
    [InlineData(null, "old", null, "new")] // Apache Kafka
    [InlineData(null, "old", null, null)]
    public void NewCluster_WithTheSameId_IsRefusedUntilItTakesOver(
        long? founded, string? offsets, long? foundedNow, string? offsetsNow)
    {
        Become(topicId: 1, founded, offsets);
        Save();
        Become(topicId: 2, foundedNow, offsetsNow);

        Assert.Contains("kraftsharp restore", Assert.Throws<BackupException>(() => Save()).Hint);
        Assert.Equal(2, Save(takesOver: true));
        Assert.Contains(_world.Warnings, warning => warning.Contains("restore with --until"));
        Assert.Equal(3, Save());
    }

    [Theory]
    [InlineData(null, Late, null, 1, false)] // an upgrade, with a wrong clock
    [InlineData(Early, null, null, 1, false)] // a rollback
    [InlineData(Early, Early, null, 2, false)]
    [InlineData(null, null, "kept", 2, false)]
    [InlineData(null, Early, null, 2, true)]
    [InlineData(null, null, null, 2, true)]
    public void SameCluster_AlsoWithOnlyNewTopics_Continues(
        long? founded, long? foundedNow, string? offsets, byte topicIdNow, bool warns)
    {
        Become(topicId: 1, founded, offsets);
        Save();
        Become(topicIdNow, foundedNow, offsets);

        Assert.Equal(2, Save());
        Assert.Equal(warns, _world.Warnings.Any(warning => warning.Contains("id of a lost one")));
    }

    [Fact]
    public void Cluster_SharesNeitherATopicNorAnAddress_IsRefused()
    {
        Become(topicId: 1, founded: null, offsets: null);
        _world.Source.Brokers = ["east:9092"];
        Save();
        Become(topicId: 2, founded: null, offsets: null);
        _world.Source.Brokers = ["west:9092"];

        Assert.Contains("same id", Assert.Throws<BackupException>(() => Save()).Message);
    }

    [Fact]
    public void Cluster_IsReplacedDuringARun_GetsNoPoint()
    {
        Become(topicId: 1, Early, offsets: null);
        Save();
        _world.Source.AfterIdentify = () => Become(topicId: 2, Late, offsets: null);

        Assert.Contains("same id", Assert.Throws<BackupException>(() => Save()).Message);
    }

    private void Become(byte topicId, long? founded, string? offsets)
    {
        _world.Source.Load.Topics["orders"] = new(new(topicId, topicId), [new(false)]);
        (_world.Source.FoundedMs, _world.Source.OffsetsTopicId) = (founded, offsets);
    }

    private int Save(bool takesOver = false)
    {
        PointCreation creation = new(_world.Archive, _world.Source) { TakesOver = takesOver };
        return _world.Run(() => creation.RunAsync(new("orders"), default)).Number;
    }
}
