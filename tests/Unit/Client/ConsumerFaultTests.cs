using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Consumer.Groups;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using static KRaftSharp.Tests.Unit.Client.InlineCluster;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>A consumer that is used wrongly, or that gets an unusual response. Its partition has nine records.
/// </summary>
public sealed class ConsumerFaultTests
{
    private static readonly TopicPartition First = new(ModelCluster.Topic, 0);
    private static readonly TopicPartition Neighbour = new(ModelCluster.Topic, 3); // on the same broker

    private readonly InlineCluster _cluster = new(partitions: 4);

    public ConsumerFaultTests() => Log.Values.AddRange(Enumerable.Repeat("old", 9));

    private static ReadOnlyMemory<byte> CutOff => Batch(0).AsMemory(..^1);

    private ModelPartition Log => _cluster.Model.Partitions[0];

    [Fact]
    public void Create_NoDurationForTheResetOrNoAssignor_IsRefused()
    {
        Assert.Contains("duration", Refusal(new() { OffsetReset = OffsetReset.ByDuration }));
        Assert.Contains("partition.assignment.strategy", Refusal(new() { GroupId = "g", Assignors = [] }));

        string Refusal(ConsumerOptions options) => Assert.Throws<KafkaConfigException>(() => Create(options)).Message;
    }

    [Fact]
    public void SubscribePattern_ClassicProtocol_Throws()
    {
        using KafkaConsumer consumer = Create(new() { GroupId = "g" });

        Assert.Throws<InvalidOperationException>(() => consumer.SubscribePattern("t.*"));
    }

    [Fact]
    public void Subscribe_AfterAssign_Throws()
    {
        using KafkaConsumer consumer = Create(new() { GroupId = "g" });
        consumer.Assign([First]);

        Assert.Throws<InvalidOperationException>(() => consumer.Subscribe(ModelCluster.Topic));
    }

    [Fact]
    public void SubscribePattern_AssignedTopicIsUnknown_LooksUpItsName()
    {
        _cluster.Model.Respond = static (_, request) => request switch
        {
            MetadataRequest { Topics: [] } =>
                new MetadataResponse { Brokers = [new() { NodeId = 1, Host = "broker", Port = 1 }] },
            ConsumerGroupHeartbeatRequest => new ConsumerGroupHeartbeatResponse
            {
                MemberEpoch = 1,
                HeartbeatIntervalMs = 5000,
                Assignment = new() { TopicPartitions = [new() { TopicId = ModelCluster.TopicId, Partitions = [0] }] },
            },
            _ => AsCoordinator(request),
        };
        using KafkaConsumer consumer = Create(new() { GroupId = "g", GroupProtocol = GroupProtocol.Consumer });
        consumer.SubscribePattern("t.*");

        Read(consumer);

        Assert.Equal("t.*", _cluster.Requests.OfType<ConsumerGroupHeartbeatRequest>().First().SubscribedTopicRegex);
        Assert.Equal([First], consumer.Assigned);
    }

    [Fact]
    public void Commit_SubscribedButNoMemberYet_FailsWithoutARequest()
    {
        using KafkaConsumer consumer = Create(new() { GroupId = "g" });
        consumer.Subscribe(ModelCluster.Topic);

        Task commit = consumer.CommitAsync(new Dictionary<TopicPartition, OffsetAndMetadata> { [First] = new(5) });

        Assert.Equal(ErrorCode.UnknownMemberId, ErrorOf(commit));
        Assert.Empty(_cluster.Requests.OfType<OffsetCommitRequest>());
    }

    [Fact]
    public void Close_LastCommitHasAnIllegalGeneration_DoesNotRepeatIt()
    {
        _cluster.Model.Respond = static (_, request) => AsCoordinator(request);
        KafkaConsumer consumer = Create(new() { GroupId = "g" });
        consumer.Subscribe(ModelCluster.Topic);
        Assert.NotEmpty(Read(consumer));
        _cluster.CommitResponse.Topics.Add(
            new() { Name = First.Topic, Partitions = [new() { ErrorCode = ErrorCode.IllegalGeneration }] });

        ValueTask close = consumer.DisposeAsync();
        _cluster.Time.Advance(1000);

        Assert.True(close.IsCompletedSuccessfully);
        Assert.Single(_cluster.Requests.OfType<OffsetCommitRequest>());
    }

    [Theory]
    [InlineData(ErrorCode.NotCoordinator, 2, 1)]
    [InlineData(ErrorCode.CoordinatorNotAvailable, 2, 1)]
    [InlineData(ErrorCode.CoordinatorLoadInProgress, 2, 0)]
    [InlineData(ErrorCode.UnknownMemberId, 1, 0)]
    public void Close_LeaveIsRefusedOnce_RetriesOnlyIfTheCoordinatorMoves(ErrorCode error, int leaves, int lookups)
    {
        Queue<ErrorCode> errors = new([error, ErrorCode.None]);
        KafkaConsumer consumer = MemberWhoseLeaveGets(errors.Dequeue);

        ValueTask close = consumer.DisposeAsync();
        _cluster.Time.Advance(1000);

        IApiMessage[] last = [.. _cluster.Requests.SkipWhile(static request => request is not LeaveGroupRequest)];
        Assert.True(close.IsCompletedSuccessfully);
        Assert.Equal(leaves, last.OfType<LeaveGroupRequest>().Count());
        Assert.Equal(lookups, last.OfType<FindCoordinatorRequest>().Count());
    }

    [Fact]
    public void Close_CoordinatorKeepsLoading_EndsWithinFiveSeconds()
    {
        KafkaConsumer consumer = MemberWhoseLeaveGets(static () => ErrorCode.CoordinatorLoadInProgress);

        ValueTask close = consumer.DisposeAsync();
        _cluster.Time.Advance(5000);

        Assert.True(close.IsCompletedSuccessfully);
        Assert.InRange(_cluster.Requests.OfType<LeaveGroupRequest>().Count(), 2, 50);
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(int.MaxValue, 1)]
    public void Close_LeaveFindsNoConnection_RetriesOnlyIfABrokerResponds(int lostRequests, int leaves)
    {
        KafkaConsumer consumer = MemberWhoseLeaveGets(static () => ErrorCode.None);
        _cluster.Model.OnRequest = request =>
        {
            if (request is LeaveGroupRequest)
            {
                (_cluster.Model.LostRequests, _cluster.Model.OnRequest) = (lostRequests, null);
            }
        };

        ValueTask close = consumer.DisposeAsync();
        _cluster.Time.Advance(1000);

        Assert.True(close.IsCompletedSuccessfully);
        Assert.Equal(leaves, _cluster.Requests.OfType<LeaveGroupRequest>().Count());
    }

    [Fact]
    public void Close_OnlyHeartbeatsHaveSeenTheMove_LeavesAtTheNewCoordinator()
    {
        const int Successor = 3;
        List<int> leftAt = [];
        _cluster.Model.Respond = (_, request) => AsCoordinator(request);
        KafkaConsumer consumer = Create(new() { GroupId = "g", EnableAutoCommit = false });
        consumer.Subscribe(ModelCluster.Topic);
        Assert.NotEmpty(Read(consumer));
        _cluster.Model.Respond = (broker, request) =>
        {
            leftAt.AddRange(request is LeaveGroupRequest ? [broker] : []);
            return request switch
            {
                HeartbeatRequest when broker != Successor =>
                    new HeartbeatResponse { ErrorCode = ErrorCode.NotCoordinator },
                FindCoordinatorRequest => new FindCoordinatorResponse
                {
                    Coordinators = [new() { Key = "g", Host = "broker", Port = Successor }],
                },
                _ => AsCoordinator(request),
            };
        };
        _cluster.Time.Advance(10_000);

        ValueTask close = consumer.DisposeAsync();
        _cluster.Time.Advance(1000);

        Assert.True(close.IsCompletedSuccessfully);
        Assert.Equal([Successor], leftAt);
    }

    [Fact]
    public void Seek_WhileTheCommittedOffsetIsLookedUp_Holds()
    {
        _cluster.Model.Respond = static (_, request) => AsCoordinator(request);
        _cluster.Holds = static request => request is OffsetFetchRequest;
        using KafkaConsumer consumer = Create(new() { GroupId = "g" });
        consumer.Assign([First]);
        Assert.Empty(Read(consumer));

        consumer.Seek(First, 7);
        _cluster.EndHeld();

        Assert.Equal([7, 8], Read(consumer).Select(static record => record.Offset));
    }

    [Fact]
    public void Poll_NoOffsetAndNoResetPolicy_Fails()
    {
        using KafkaConsumer consumer = Create(new() { OffsetReset = OffsetReset.None });
        consumer.Assign([First]);

        Assert.Contains("auto.offset.reset is none", Assert.Throws<KafkaException>(() => Read(consumer)).Message);
    }

    [Fact]
    public void Poll_OnlyPrefetchedRecordsAreTruncated_GoesOnWithoutThem()
    {
        using KafkaConsumer consumer = AtStart(new() { OffsetReset = OffsetReset.None, MaxPollRecords = 1 });
        Now(consumer.PollAsync(TimeSpan.FromSeconds(1))).Dispose();

        ElectUncleanly(keptRecords: 2);
        Now(consumer.TopicAsync(First.Topic));

        Assert.Equal(["old", "new"], Read(consumer).Select(TextOf));
    }

    [Fact]
    public void Poll_ConsumedRecordsAreTruncatedAndNoResetPolicy_Fails()
    {
        using KafkaConsumer consumer = AtStart(new() { OffsetReset = OffsetReset.None });
        Read(consumer);

        ElectUncleanly(keptRecords: 2);

        Assert.Contains("truncated to 2", Assert.Throws<KafkaException>(() => Read(consumer)).Message);
    }

    [Fact]
    public void Poll_NewLeaderDoesNotKnowTheEpoch_FollowsTheResetPolicy()
    {
        using KafkaConsumer consumer = AtStart(new() { OffsetReset = OffsetReset.Earliest });
        Read(consumer);

        ElectUncleanly(keptRecords: 2);
        Log.EpochEnds[0] = -1;

        Assert.Equal(["old", "old", "new"], Read(consumer).Select(TextOf));
    }

    [Fact]
    public void Poll_PreferredReplicaExpiresWhileThePartitionIsQuiet_AsksTheLeaderAgain()
    {
        const int Follower = 2;
        List<int> asked = [];
        _cluster.Model.Respond = (broker, request) =>
        {
            if (request is not FetchRequest fetch)
            {
                return null;
            }

            asked.Add(broker);
            int preferred = broker == Follower ? -1 : Follower;
            FetchResponse response = fetch.SessionEpoch == 0
                ? Fetched(new FetchResponse.PartitionData { PreferredReadReplica = preferred })
                : new FetchResponse(); // A session leaves out a partition without news.
            response.SessionId = broker;
            return response;
        };
        using KafkaConsumer consumer = AtStart(new() { MetadataMaxAge = TimeSpan.FromSeconds(1) });
        Now(consumer.TopicAsync(First.Topic));
        _cluster.Holds = static request => request is MetadataRequest; // New metadata would wake the partition too.

        Read(consumer);

        Assert.Equal([1, Follower], asked.Take(2));
        Assert.Contains(1, asked.Skip(2));
        _cluster.EndHeld();
    }

    [Fact]
    public void Poll_FirstBatchOfAResponseIsCutOff_IsCorrupt()
    {
        _cluster.Model.Respond = static (_, request) =>
            request is FetchRequest ? Fetched(new FetchResponse.PartitionData { Records = CutOff }) : null;
        using KafkaConsumer consumer = AtStart(new());

        Assert.Equal(ErrorCode.CorruptMessage, Assert.Throws<KafkaException>(() => Read(consumer)).Code);
    }

    [Fact]
    public void Poll_LaterBatchOfAResponseIsCutOff_FetchesItAgain()
    {
        _cluster.Model.Respond = (_, request) =>
        {
            if (request is not FetchRequest)
            {
                return null;
            }

            _cluster.Model.Respond = null;
            return Fetched(new() { PartitionIndex = 3, Records = Batch(0) }, new() { Records = CutOff });
        };
        _cluster.Model.Partitions[Neighbour.Partition].Values.Add("whole");
        using KafkaConsumer consumer = Create(new() { OffsetReset = OffsetReset.Earliest });
        consumer.Assign([First, Neighbour]);

        Assert.Equal(9, Read(consumer).Count(static record => record.TopicPartition == First));
    }

    [Fact]
    public void Read_SecondBatchIsCorrupt_ReturnsTheFirstAndThenFails()
    {
        byte[] records = [.. Batch(0), .. Batch(1)];
        records[^1] ^= 1;
        _cluster.Model.Respond = (_, request) =>
            request is FetchRequest ? Fetched(new FetchResponse.PartitionData { Records = records }) : null;
        _cluster.Holds = request => request is FetchRequest && _cluster.Requests.OfType<FetchRequest>().Count() > 1;
        using KafkaConsumer consumer = AtStart(new());
        IAsyncEnumerator<ConsumerRecord> stream = consumer.ReadAsync().GetAsyncEnumerator();

        Assert.True(Now(stream.MoveNextAsync()));
        Assert.Equal(ErrorCode.CorruptMessage, ErrorOf(stream.MoveNextAsync().AsTask()));
        Assert.Equal(1, consumer.Position(First));
        _cluster.EndHeld();
    }

    [Theory]
    [InlineData((int)CompressionCodec.Gzip)]
    [InlineData(7)]
    public void Decompress_PayloadIsNotOfItsCodecOrTheCodecIsUnknown_OpensNothing(int codec)
    {
        byte[] bytes = Batch(0);
        bytes[RecordBatchLayout.AttributesAt + 1] = (byte)codec;
        Assert.True(RecordBatchView.TryParse(bytes, out RecordBatchView batch));

        Assert.Null(OpenBatch.Decompress(batch, at: 0, new FetchBudget(new ConsumerOptions())));
    }

    [Fact]
    public void CopyWhile_AfterASeek_CopiesNothing()
    {
        using KafkaConsumer consumer = AtStart(new());
        using FetchedRecords fetched = Now(consumer.PollAsync(TimeSpan.FromSeconds(1)));
        consumer.Seek(First, 7);
        int copied = 0;

        fetched.CopyWhile(_ => ++copied > 0);

        Assert.Equal((1, 0), (fetched.Partitions.Count, copied));
    }

    [Fact]
    public void EndOffsets_AreDenied_FailWithoutARetry()
    {
        ListOffsetsResponse denied = new() { Topics = [new() { Name = First.Topic }] };
        denied.Topics[0].Partitions.Add(new() { ErrorCode = ErrorCode.TopicAuthorizationFailed });
        _cluster.Model.Respond = (_, request) => request is ListOffsetsRequest ? denied : null;
        using KafkaConsumer consumer = Create(new());

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, ErrorOf(consumer.EndOffsetsAsync([First]).AsTask()));
    }

    private static string TextOf(ConsumerRecord record) => Encoding.UTF8.GetString(record.Value!.Value.Span);

    private static byte[] Batch(long offset)
    {
        using RecordBatchBuilder builder = new(new RecordBatchOptions { BaseOffset = offset });
        builder.Append(1, null, new byte[20]);
        return builder.Build().ToArray();
    }

    private static FetchResponse Fetched(params FetchResponse.PartitionData[] partitions) => new()
    {
        Responses = [new() { Topic = First.Topic, TopicId = ModelCluster.TopicId, Partitions = [.. partitions] }],
    };

    /// <summary>Plays the coordinator of a group that has committed offset 1, and assigns the first partition.
    /// </summary>
    private static IApiMessage? AsCoordinator(IApiMessage request) => request switch
    {
        JoinGroupRequest => new JoinGroupResponse { ProtocolName = "range", GenerationId = 1, MemberId = "m" },
        SyncGroupRequest => new SyncGroupResponse { Assignment = GroupCodec.EncodeAssignment([First]) },
        HeartbeatRequest => new HeartbeatResponse(),
        LeaveGroupRequest => new LeaveGroupResponse(),
        OffsetFetchRequest => new OffsetFetchResponse
        {
            Groups =
            [
                new()
                {
                    GroupId = "g",
                    Topics = [new() { Name = First.Topic, Partitions = [new() { CommittedOffset = 1 }] }],
                },
            ],
        },
        _ => null,
    };

    private KafkaConsumer Create(ConsumerOptions options) =>
        KafkaConsumer.Create(options with { BootstrapServers = "broker:1" }, _cluster.Runtime);

    private KafkaConsumer MemberWhoseLeaveGets(Func<ErrorCode> error)
    {
        _cluster.Model.Respond = (_, request) =>
            request is LeaveGroupRequest ? new LeaveGroupResponse { ErrorCode = error() } : AsCoordinator(request);
        KafkaConsumer consumer = Create(new() { GroupId = "g" });
        consumer.Subscribe(ModelCluster.Topic);
        Assert.NotEmpty(Read(consumer));
        return consumer;
    }

    private KafkaConsumer AtStart(ConsumerOptions options)
    {
        KafkaConsumer consumer = Create(options);
        consumer.Assign([First]);
        consumer.Seek(First, 0);
        return consumer;
    }

    /// <summary>Moves the partition to a leader that has only its first records, and appends "new".</summary>
    private void ElectUncleanly(int keptRecords)
    {
        Log.Values.RemoveRange(keptRecords, Log.Values.Count - keptRecords);
        _cluster.Model.MoveLeader(0);
        Log.Values.Add("new");
    }

    /// <summary>Polls for three seconds.</summary>
    private List<ConsumerRecord> Read(KafkaConsumer consumer)
    {
        List<ConsumerRecord> records = [];
        for (int poll = 0; poll < 30; poll++)
        {
            using FetchedRecords fetched = Now(consumer.PollAsync(TimeSpan.Zero));
            records.AddRange(fetched.ToRecords());
            _cluster.Time.Advance(100);
        }

        return records;
    }
}
