using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Tests.Unit.Broker.Coordination;

/// <summary>Operations that wait at the same time share a request, a batch or a round of replication.</summary>
public sealed class SharedRoundTests
{
    private const int Many = 20;

    private readonly ManualCluster _cluster = new ManualCluster("message.max.bytes=2000").WithOrders();

    [Fact]
    public void Transactions_BeginWhileAllConnectionsAreBusy_ShareARequestAndKeepTheirResults()
    {
        int coordinator = _cluster.Coordinator("any", keyType: 1);
        int leader = (coordinator % 3) + 1;
        _cluster.Call<AlterPartitionReassignmentsResponse>(new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = Orders.Name, Partitions = [new() { Replicas = [leader] }] }],
        });
        _cluster.Advance(1000);
        long[] ids = [.. Enumerable.Range(0, Many).Select(i => NewProducer($"tx{i}", coordinator))];
        _cluster.PauseReplication(leader);

        List<Pending<ProduceResponse>> writes = [.. ids.Select((id, i) => Begin($"tx{i}", id, leader))];
        Pending<ProduceResponse> impostor = Begin($"tx{Many - 1}", producerId: 777_777, leader);
        Pending<ProduceResponse> unknown = Begin("unknown", producerId: 888_888, leader);
        _cluster.ResumeReplication(leader);

        Assert.All(writes, static write => Assert.Equal(ErrorCode.None, write.Result().ErrorCode));
        Assert.Equal(ErrorCode.InvalidProducerIdMapping, impostor.Result().ErrorCode);
        Assert.Equal(ErrorCode.InvalidProducerIdMapping, unknown.Result().ErrorCode);
        var handler = _cluster.Nodes[coordinator].Listeners[0].Processor.Table.Find((short)ApiKey.AddPartitionsToTxn)!;
        Assert.InRange(handler.Stats.Sum(static stats => stats.Total.Count), 1, 6);
    }

    [Fact]
    public void ShareStates_SentOnOneConnection_AreAllAppendedBeforeOneIsReplicated()
    {
        Uuid topic = _cluster.Log(1).TopicId;
        int coordinator = _cluster.Coordinator($"g:{topic}:0", keyType: 2);
        ManualConnection connection = _cluster.Connect(coordinator);
        _cluster.PauseReplication((coordinator % 3) + 1);

        for (int i = 0; i < Many; i++)
        {
            connection.Send<InitializeShareGroupStateResponse>(new InitializeShareGroupStateRequest
            {
                GroupId = $"g{i}",
                Topics = [new() { TopicId = topic, Partitions = [new()] }],
            });
            connection.Send<WriteShareGroupStateResponse>(new WriteShareGroupStateRequest
            {
                GroupId = $"g{i}",
                Topics = [new() { TopicId = topic, Partitions = [new() { StartOffset = 5 }] }],
            });
        }

        Partition states = Replica(TopicNames.ShareGroupState, coordinator);
        Assert.Equal((0, 2 * Many), (states.HighWatermark, states.Log.LogEndOffset));
    }

    [Fact]
    public void ForwardedRequests_WaitForTheControllersDisk_ShareItsFlushes()
    {
        TaskCompletionSource flush = new();
        int flushes = 0;
        _cluster.Disks[0].OnFlush = _ =>
        {
            flushes++;
            return flush.Task;
        };

        var creations = Enumerable.Range(0, Many).Select(i => _cluster.Connect().Send<CreateTopicsResponse>(
            new CreateTopicsRequest { Topics = [new() { Name = $"t{i}", NumPartitions = 1, ReplicationFactor = 1 }] }))
            .ToList();
        _cluster.Run(flush.SetResult);

        Assert.All(creations, static one => Assert.Equal(ErrorCode.None, one.Await().Topics[0].ErrorCode));
        Assert.InRange(flushes, 1, Many / 4);
    }

    [Fact]
    public void Commits_QueuedBehindAnAppend_ShareBatchesWithinTheLimitAndKeepTheirOrder()
    {
        const int Commits = 100;
        int coordinator = _cluster.Coordinator("g");
        Partition offsets = Replica(TopicNames.ConsumerOffsets, coordinator);
        ManualConnection connection = _cluster.Connect(coordinator);
        connection.Send<OffsetCommitResponse>(CommitOf(0), 9).Await();
        long bytesOfOne = offsets.Log.SizeBytes;
        List<OffsetCommitRequest> commits = [.. Enumerable.Range(1, Commits).Select(CommitOf)];
        commits[10].Topics[0].Partitions[0].CommittedMetadata = new string('x', 3000);
        commits[20].GenerationIdOrMemberEpoch = 7;

        var errors = SendWhileBusy(offsets, connection, commits).Index().Where(one => one.Item != ErrorCode.None);

        Assert.Equal([(10, ErrorCode.UnknownServerError), (20, ErrorCode.UnknownMemberId)], errors);
        Assert.Equal(Commits - 1, offsets.Log.LogEndOffset);
        Assert.InRange(offsets.Log.SizeBytes, 0, Commits * (bytesOfOne - (RecordBatchLayout.HeaderSize / 2)));
        Assert.Equal(Commits, CommittedAt(coordinator));
        _cluster.Fence(coordinator);
        Assert.Equal(Commits, CommittedAt(_cluster.Coordinator("g")));
    }

    [Fact]
    public void CopyOfAMirror_QueuedBehindAClientsCommit_SeesIt()
    {
        int coordinator = _cluster.Coordinator("g");
        List<OffsetCommitRequest> commits = [CommitOf(1), CommitOf(2), CommitOf(3)];
        commits[0].GroupId = "other";
        commits[2].UnknownTags = OwnMessages.OffsetCopy.ToFields(true);

        Assert.Equal(
            [ErrorCode.None, ErrorCode.None, ErrorCode.PolicyViolation],
            SendWhileBusy(Replica(TopicNames.ConsumerOffsets, coordinator), _cluster.Connect(coordinator), commits));
    }

    [Fact]
    public void Commit_BehindAWriteOfItsConnection_DoesNotStart()
    {
        ManualConnection connection = _cluster.Connect();
        _cluster.PauseReplication(2);
        connection.Produce();
        int held = connection.HeldFrames;

        // An empty commit would end at once and release its frame.
        connection.Send<OffsetCommitResponse>(new OffsetCommitRequest { GroupId = "g" }, 9);

        Assert.Equal(held + 1, connection.HeldFrames);
    }

    private static OffsetCommitRequest CommitOf(int offset) => new()
    {
        GroupId = "g",
        Topics = [new() { Name = Orders.Name, Partitions = [new() { CommittedOffset = offset }] }],
    };

    private List<ErrorCode> SendWhileBusy(
        Partition offsets, ManualConnection connection, List<OffsetCommitRequest> commits)
    {
        List<Pending<OffsetCommitResponse>> sent = [];
        _cluster.Run(() => offsets.Inspect(() =>
            sent = commits.ConvertAll(commit => connection.Send<OffsetCommitResponse>(commit, 9))));
        return sent.ConvertAll(static one => one.Await().Topics[0].Partitions[0].ErrorCode);
    }

    private long CommittedAt(int coordinator) => _cluster
        .Call<OffsetFetchResponse>(new OffsetFetchRequest { GroupId = "g", Topics = null }, coordinator, 7)
        .Topics[0].Partitions[0].CommittedOffset;

    private Partition Replica(string topic, int node) =>
        _cluster.Nodes[node].Replicas!.Get(new TopicPartition(topic, 0))!;

    private long NewProducer(string transactionalId, int coordinator)
    {
        InitProducerIdRequest init = new() { TransactionalId = transactionalId, TransactionTimeoutMs = 60_000 };
        long id = -1;
        _cluster.AdvanceUntil(() => (id = _cluster.Call<InitProducerIdResponse>(init, coordinator, 5).ProducerId) >= 0);
        return id;
    }

    private Pending<ProduceResponse> Begin(string transactionalId, long producerId, int leader)
    {
        RecordBatchOptions options =
            new() { ProducerId = producerId, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true };
        return _cluster.Connect(leader).Produce(Orders.Batch(1, options), transactionalId: transactionalId);
    }
}
