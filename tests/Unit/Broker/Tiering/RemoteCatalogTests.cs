using KRaftSharp.Broker.Peers;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Tiering.Catalog;
using static KRaftSharp.Log.Remote.RemoteSegmentState;
using static KRaftSharp.Tests.RemoteSegments;
using static KRaftSharp.Tests.Unit.Broker.Tiering.CatalogCluster;

namespace KRaftSharp.Tests.Unit.Broker.Tiering;

public sealed class RemoteCatalogTests
{
    private const string Name = TopicNames.RemoteLogMetadata;
    private const string SnapshotPath = "/a/" + SnapshotFile.Name;

    private readonly CatalogCluster _cluster = new();

    private int Leader => _cluster.Topic!.Partitions[0].Leader;

    [Fact]
    public void Start_Defaults_CreatesKafkasTopic()
    {
        RemoteCatalog catalog = _cluster.Start(1, "");

        _cluster.AdvanceUntil(() => catalog.IsComplete);

        Assert.Empty(ListOf(catalog)!.All);
        Assert.Equal(Enumerable.Repeat(3, 50), _cluster.Topic!.Partitions.Values.Select(one => one.Replicas.Length));
        var configs = _cluster.Cluster.Nodes[0].Image.Configs.For(ConfigResource.Topic(Name));
        Assert.Equal(
        [
            "cleanup.policy=delete", "min.insync.replicas=2", "remote.storage.enable=false", "retention.bytes=-1",
            "retention.ms=-1", "unclean.leader.election.enable=false",
        ], configs.Select(one => $"{one.Key}={one.Value}"));
    }

    [Fact]
    public void Start_FewerBrokersThanReplicas_NamesTheKey()
    {
        RemoteCatalog catalog = _cluster.Start(1, $"{Prefix}topic.replication.factor=4~{Prefix}consume.wait.ms=100");

        var error = Assert.Throws<ObjectStoreException>(() => _cluster.Record(catalog, Of(1, 0, 9)));
        _cluster.AdvanceUntil(() => _cluster.Log.Messages.Any());

        Assert.EndsWith($"has 3. Start more brokers, or set {Prefix}topic.replication.factor=3", error.Message);
        Assert.Equal(error.Message, catalog.Error);
    }

    [Fact]
    public void Start_TheTopicHasOtherPartitions_LoadsNothing()
    {
        _cluster.Load(1);

        RemoteCatalog catalog = _cluster.Start(2, "");
        _cluster.AdvanceUntil(() => catalog.Error is not null);

        Assert.Contains($"it has 1 partitions, but {Prefix}topic.num.partitions is 50", catalog.Error);
        Assert.Null(ListOf(catalog));
    }

    [Fact]
    public void Record_AnotherNodeDeletesTheUpload_CannotFinishIt()
    {
        (RemoteCatalog former, RemoteCatalog next) = (_cluster.Load(1), _cluster.Load(2));
        List<RemotePartition> changes = [];
        next.Changed += changes.Add;

        Assert.True(_cluster.Record(former, Of(1, 0, 9).In(CopyStarted)));
        Assert.Equal([Flights], changes);
        Assert.True(_cluster.Record(next, Of(1, 0, 9).In(DeleteStarted)));

        Assert.False(_cluster.Record(former, Of(1, 0, 9)));
        Assert.Equal(2, Assert.Single(ListOf(former)!.All).BrokerId);
        Assert.True(_cluster.Record(next, Of(1, 0, 9).In(DeleteFinished)));
        Assert.Empty(former.Partitions);
    }

    [Fact]
    public void Record_ManyAtOnceWhileTheLeaderChanges_ShareAppendsAndSaveASnapshot()
    {
        RemoteCatalog catalog = _cluster.Load(1);
        _cluster.Cluster.Fence(Leader);

        _cluster.Finish(() => Task.WhenAll(
            Enumerable.Range(0, 1000).Select(id => catalog.RecordAsync(Of(id, id, id).In(CopyStarted), default))));

        Assert.Equal(1000, ListOf(catalog)!.All.Count);
        Assert.InRange(CountOf(ApiKey.Produce), 1, 5);
        Assert.True(_cluster.Cluster.Disks[1].FileExists(SnapshotPath));
    }

    [Fact]
    public void Start_WithASnapshot_NeedsNoEarlierRecord()
    {
        RemoteCatalog before = _cluster.Load(1);
        _cluster.Copy(before, Of(1, 0, 9));
        _cluster.Finish(before.StopAsync);
        _cluster.Copy(_cluster.Load(2), Of(2, 10, 19));
        DeleteRecordsRequest request = new() { Topics = [new() { Name = Name, Partitions = [new() { Offset = 2 }] }] };
        _cluster.Cluster.Call<DeleteRecordsResponse>(request, Leader);

        (RemoteCatalog restarted, RemoteCatalog fresh) = (_cluster.Load(1), _cluster.Load(3));

        Assert.Equal((200, true), (ListOf(restarted)!.FinishedBytes, restarted.IsComplete));
        Assert.Equal((100, false), (ListOf(fresh)!.FinishedBytes, fresh.IsComplete));
    }

    [Theory]
    [InlineData(true, "it is corrupt")]
    [InlineData(false, "it was made from another topic")]
    public void Start_ABadSnapshot_ReadsTheTopic(bool isDamaged, string reason)
    {
        _cluster.Copy(_cluster.Load(2), Of(1, 0, 9));
        WriteSnapshot(isDamaged ? _cluster.Topic!.Id : new Uuid(5, 5), CatalogPosition.Start, isDamaged ? 1 : 0);

        Assert.Equal([1], ListOf(_cluster.Load(1))!.All.Select(one => one.Id.Low));
        Assert.Contains(_cluster.Log.Messages, line => line.Contains(reason, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(2, 7)]
    [InlineData(90, 0)]
    public void Start_TheTopicHasLostWhatTheSnapshotRead_KeepsTheSegmentsOfBoth(long offset, int epoch)
    {
        RemoteCatalog other = _cluster.Load(2);
        _cluster.Copy(other, Of(1, 0, 9));
        WriteSnapshot(_cluster.Topic!.Id, new CatalogPosition(offset, epoch, HasGap: false));

        Assert.Equal(200, ListOf(_cluster.Load(1))!.FinishedBytes);
        _cluster.AdvanceUntil(() => ListOf(other)!.FinishedBytes == 200);
    }

    [Fact]
    public void Topic_IsDeleted_IsCreatedAndFilledAgain()
    {
        _cluster.Copy(_cluster.Load(1), Of(1, 0, 9));
        Uuid first = _cluster.Topic!.Id;

        _cluster.Cluster.Call<DeleteTopicsResponse>(
            new DeleteTopicsRequest { TimeoutMs = 1000, Topics = [new() { Name = Name }] });
        _cluster.AdvanceUntil(() => _cluster.Topic is { } topic && topic.Id != first);

        RemoteCatalog fresh = _cluster.Start(2);
        _cluster.AdvanceUntil(() => ListOf(fresh)?.FinishedBytes == 100);
    }

    [Fact]
    public void Topic_HasAForeignRecord_ContinuesButIsNotComplete()
    {
        RemoteCatalog catalog = _cluster.Load(1);
        BrokerRequests stranger = new(_cluster.Cluster.Nodes[2].Peers, "stranger", TimeSpan.FromSeconds(5));

        _cluster.Finish(() => stranger.Topic(Name)!.AppendAsync(0, Orders.Batch()));
        _cluster.Copy(catalog, Of(1, 0, 9));

        Assert.False(catalog.IsComplete);
    }

    [Fact]
    public void Stop_ACallIsPending_FailsIt()
    {
        RemoteCatalog catalog = _cluster.Start(1, $"{Prefix}topic.replication.factor=4");

        var error = Assert.Throws<ObjectStoreException>(
            () => _cluster.Finish(() => Task.WhenAll(catalog.CatchUpAllAsync(default), catalog.StopAsync())));

        Assert.Equal("the node is shutting down", error.Message);
    }

    private static RemoteSegmentList? ListOf(RemoteCatalog catalog) => catalog.SegmentsOf(Flights.TopicId, 0);

    private long CountOf(ApiKey key) => _cluster.Cluster.Nodes.SelectMany(node => node.RequestStats)
        .Where(stats => stats.Key == key).Sum(stats => stats.Total.Count);

    private void WriteSnapshot(Uuid topicId, CatalogPosition position, int lostBytes = 0) =>
        new CatalogSnapshot(topicId, [position], [RemoteSegmentList.Of([Of(2, 10, 19)])])
            .Encode(piece => _cluster.Cluster.Disks[1].WriteAtomically(SnapshotPath, piece.Span[..^lostBytes]));
}
