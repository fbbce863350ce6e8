using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Tests.Unit.Broker.Apis;

namespace KRaftSharp.Tests.Unit.Broker.Mirroring;

public sealed class RestoreStepTests
{
    private const string Id = "point 1";

    private readonly ManualCluster _cluster = new("min.insync.replicas=2");
    private readonly ScriptedSource _original = new(TimeProvider.System);

    [Fact]
    public void Steps_EachRepeated_RestoreTheTopicOnce()
    {
        _original.Add(5, gap: 100);
        _original.AddTransactional(0);
        Begin();
        Uuid topic = Begin();

        Assert.Equal((ErrorCode.None, 106), Append(topic, 103, start: 103));
        Assert.Equal((ErrorCode.None, 106), Append(topic, 103, start: 103));
        Assert.All([1, 2, 3], broker => Assert.Equal(103, _cluster.Log(broker).LogStartOffset));
        Assert.Equal(ErrorCode.PolicyViolation, _cluster.Connect().Produce().Result().ErrorCode);

        Assert.Single(Call(RestoreRequests.Finish(Id, [])).Topics);
        Assert.Equal(ErrorCode.None, Call(RestoreRequests.Finish(Id, [])).ErrorCode);

        Assert.Equal((107, 107), (_cluster.Log(1).LogEndOffset, _cluster.Log(1).LastStableOffset));
        Assert.Equal(ErrorCode.None, _cluster.Connect().Produce(acks: 1).Result().ErrorCode);
        Assert.Equal(ErrorCode.PolicyViolation, Append(topic, 0).Error);
        Assert.Empty(_cluster.Nodes[1].Image.Mirrors.Topics);
    }

    [Fact]
    public void Topic_IsUnfinishedAndThenInherits_TellsTheHealthAndTheNextCopy()
    {
        Uuid topic = Begin();
        Assert.Equal("restore-unfinished", Assert.Single(RestoreHealth.Reasons(_cluster.Nodes[1].Image)).Code);
        Assert.Equal([new(LackKind.Unfinished)], Lacks());

        Lack lost = new(LackKind.GivenUp, 0, 5, 9);
        Call(RestoreRequests.Finish(Id, [new() { Topic = Orders.Name, Entries = LackList.Encode([lost]) }]));

        Assert.Empty(RestoreHealth.Reasons(_cluster.Nodes[1].Image));
        Assert.Equal([lost with { IsInherited = true, IsAccepted = true }], Lacks());

        _cluster.Call<DeleteTopicsResponse>(
            new DeleteTopicsRequest { Topics = [new() { TopicId = topic }], TimeoutMs = 5000 });
        Assert.Empty(_cluster.Nodes[0].Image.Mirrors.StoredLacks(topic));

        IEnumerable<Lack> Lacks() => CopyOrigins.LacksOf(
            CopyOrigins.Of(_cluster.Call<MetadataResponse>(CopyOrigins.Request([Orders.Name])).Topics[0])!);
    }

    [Fact]
    public void Append_BeyondTheEndOrOfAnotherRestore_WritesNothing()
    {
        _original.Add(gap: 7);
        Uuid topic = Begin();

        Assert.Equal((ErrorCode.OffsetOutOfRange, 0), Append(topic, from: 7));
        Assert.Equal((ErrorCode.PolicyViolation, 0), Append(topic, from: 0, id: "point 2"));
    }

    [Fact]
    public void Append_WithAStalledFollower_IsAnsweredOnlyIfMoreFollow()
    {
        _original.Add();
        Uuid topic = Begin();
        _cluster.PauseReplication(3);

        Assert.Equal((ErrorCode.None, 1), Append(topic, 0, hasMore: true));
        Assert.Equal(ErrorCode.RequestTimedOut, Append(topic, 0).Error);
    }

    [Fact]
    public void Append_OfDamagedBytes_KeepsTheLogReadable()
    {
        Uuid topic = Begin();
        Prng random = new(1);
        for (int round = 0; round < 300; round++)
        {
            _original.Batches.Clear();
            _original.Start = _cluster.Log(1).LogEndOffset;
            _original.AddTransactional(round);
            byte[] batch = _original.Batches[0];
            batch[random.Below(batch.Length)] ^= (byte)(1 << random.Below(8));

            Assert.Contains(Append(topic, 0).Error, (ErrorCode[])[ErrorCode.None, ErrorCode.CorruptMessage]);
        }

        Assert.Equal(_cluster.Log(1).LogEndOffset, _cluster.Log(3).LogEndOffset);
    }

    [Fact]
    public void Begin_WithAnExistingTopic_CreatesNone()
    {
        _cluster.WithOrders();
        CreateTopicsRequest request = new()
        {
            Topics = [new() { Name = "new", NumPartitions = 1, ReplicationFactor = 1 }, MirroredCluster.NewOrders()],
        };

        Assert.Equal(ErrorCode.TopicAlreadyExists, Call(RestoreRequests.Begin(Id, request)).ErrorCode);
        Assert.False(_cluster.Nodes[0].Image.Topics.TryGet("new", out _));
    }

    [Fact]
    public void Steps_WithoutAlterOnTheCluster_AreDenied()
    {
        SecuredCluster secured = new();
        secured.Allow(AclOperation.ClusterAction, AclResourceType.Cluster, "kafka-cluster");
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, Describe());

        secured.Allow(AclOperation.Alter, AclResourceType.Cluster, "kafka-cluster");
        Assert.Equal(ErrorCode.None, Describe());

        ErrorCode Describe() =>
            RestoreRequests.ResultOf(secured.Call<WriteTxnMarkersResponse>(RestoreRequests.Describe(Id)))!.ErrorCode;
    }

    private RestoreResultData Call(WriteTxnMarkersRequest request) =>
        RestoreRequests.ResultOf(_cluster.Call<WriteTxnMarkersResponse>(request))!;

    private Uuid Begin()
    {
        RestoreResultData result = Call(RestoreRequests.Begin(Id, new() { Topics = [MirroredCluster.NewOrders()] }));
        _cluster.Advance(2500);
        return Assert.Single(result.Topics).TopicId;
    }

    private (ErrorCode Error, long End) Append(
        Uuid topic, long from, long start = 0, string id = Id, bool hasMore = false)
    {
        RestoreData.Append piece = new()
        {
            TopicId = topic,
            FromOffset = from,
            LogStartOffset = start,
            HasMore = hasMore,
            Batches = _original.Batches.SelectMany(batch => batch).ToArray(),
        };
        using PooledBytes buffer = new();
        RestoreResultData.AppendResult result =
            Assert.Single(Call(RestoreRequests.Append(id, [piece], buffer)).Appends);
        return (result.ErrorCode, result.EndOffset);
    }
}
