using KRaftSharp.Broker.SharePartitions.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.SharePartitions;

/// <summary>A share fetch skips the partitions that had nothing to deliver, so it must learn of each change to them.
/// Two members follow all partitions, and have found them empty.</summary>
public sealed class IdlePartitionTests
{
    private const int Partitions = 8;
    private const int LongWaitMs = 50_000;
    private const int LockMs = 30_000;

    private readonly ManualCluster _cluster = new ManualCluster(
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true", "super.users=User:ANONYMOUS")
        .WithOrders("min.insync.replicas=1", Partitions, replicas: 2);

    private readonly Member _first;
    private readonly Member _second;

    public IdlePartitionTests()
    {
        Uuid topic = _cluster.Log(1).TopicId;
        for (int index = 0; index < Partitions; index++)
        {
            InitializeShareGroupStateRequest request = new() { GroupId = "g", Topics = [new() { TopicId = topic }] };
            request.Topics[0].Partitions.Add(new() { Partition = index, StateEpoch = 1, StartOffset = 0 });
            _cluster.Call<InitializeShareGroupStateResponse>(
                request, _cluster.Coordinator($"g:{topic}:{index}", keyType: 2));
        }

        (_first, _second) = (new(_cluster, "first", topic), new(_cluster, "second", topic));
        foreach (Member member in (Member[])[_first, _first, _second, _second])
        {
            member.Fetch(maxWaitMs: 1000).Await();
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Fetch_OnePartitionGetsARecord_ReadsOnlyThatOne(bool isParked)
    {
        long readsBefore = Reads();
        Pending<ShareFetchResponse>? fetch = isParked ? _first.Fetch(LongWaitMs) : null;

        _cluster.Connect().Produce(partition: 5).Await();

        Assert.Equal([5], Delivered(fetch ?? _first.Fetch(maxWaitMs: 0), withinMs: 100));
        Assert.Equal(1, Reads() - readsBefore);
    }

    [Theory]
    [InlineData("release")]
    [InlineData("disconnect")]
    [InlineData("lock")]
    public void ParkedFetch_AnotherMemberGivesUpARecord_GetsIt(string cause)
    {
        _cluster.Connect().Produce(partition: 5).Await();
        Assert.Equal([5], Delivered(_first.Fetch(maxWaitMs: 0), withinMs: 100));
        Assert.Empty(Delivered(_second.Fetch(maxWaitMs: 0), withinMs: 100));
        Pending<ShareFetchResponse> parked = _second.Fetch(LongWaitMs);

        Action giveUp = cause switch
        {
            "release" => () => _first.Release(partition: 5),
            "disconnect" => _first.Connection.Close,
            _ => () => _cluster.Advance(LockMs),
        };
        giveUp();

        Assert.Equal([5], Delivered(parked, withinMs: 1000));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Fetch_BesideABacklog_ServesAQuietPartitionNext(int emptyFetches)
    {
        for (int i = 0; i < emptyFetches; i++)
        {
            _first.Fetch(maxWaitMs: 0).Await();
        }

        for (int i = 0; i < 40; i++)
        {
            _cluster.Connect().Produce(partition: 3).Await();
        }

        Assert.Equal([3], Delivered(_first.Fetch(maxWaitMs: 0), withinMs: 100));
        _cluster.Connect().Produce(partition: 5).Await();

        Assert.Contains(5, Delivered(_first.Fetch(maxWaitMs: 0), withinMs: 100));
    }

    [Fact]
    public void ParkedFetch_LeaderChanges_EndsWithAnErrorForEachPartition()
    {
        Pending<ShareFetchResponse> parked = _first.Fetch(LongWaitMs);

        _cluster.Fence(1);

        Assert.Equal(Enumerable.Repeat(ErrorCode.NotLeaderOrFollower, Partitions), Errors(parked, withinMs: 1000));
    }

    [Fact]
    public void Fetch_TopicIsNoLongerReadable_GetsAnErrorForEachPartition()
    {
        CreateAclsRequest.AclCreation onlyAnother = new()
        {
            ResourceType = 2,
            ResourceName = Orders.Name,
            Principal = "User:another",
            Host = "*",
            Operation = 3,
            PermissionType = 3,
        };
        _cluster.Call<CreateAclsResponse>(new CreateAclsRequest { Creations = [onlyAnother] });
        _cluster.AdvanceUntil(() => _cluster.Nodes[1].Image.Acls.Entries.Count == 1);

        Assert.Equal(
            Enumerable.Repeat(ErrorCode.TopicAuthorizationFailed, Partitions),
            Errors(_first.Fetch(LongWaitMs), withinMs: 100));
    }

    private long Reads() => _cluster.Nodes[1].Replicas!.Get(_cluster.Log(1).TopicId, 0)!.Traffic.Fetches;

    private IEnumerable<int> Delivered(Pending<ShareFetchResponse> fetch, int withinMs) =>
        Parts(fetch, withinMs).Where(part => part.AcquiredRecords.Count > 0).Select(part => part.PartitionIndex);

    private IEnumerable<ErrorCode> Errors(Pending<ShareFetchResponse> fetch, int withinMs) =>
        Parts(fetch, withinMs).Select(part => part.ErrorCode);

    private IEnumerable<ShareFetchResponse.PartitionData> Parts(Pending<ShareFetchResponse> fetch, int withinMs)
    {
        if (fetch.Response is null)
        {
            _cluster.Advance(withinMs);
        }

        Assert.Equal(ErrorCode.None, fetch.Response?.ErrorCode);
        return fetch.Response!.Responses.SelectMany(topic => topic.Partitions);
    }

    private sealed class Member(ManualCluster cluster, string id, Uuid topic)
    {
        private int _epoch;

        public ManualConnection Connection { get; } = cluster.Connect(principal: "User:reader");

        public Pending<ShareFetchResponse> Fetch(int maxWaitMs)
        {
            ShareFetchRequest fetch = new() { GroupId = "g", MemberId = id, MaxWaitMs = maxWaitMs, MinBytes = 1 };
            (fetch.MaxRecords, fetch.BatchSize, fetch.ShareSessionEpoch) = (10, 10, _epoch++);
            if (fetch.ShareSessionEpoch == 0)
            {
                fetch.Topics.Add(new() { TopicId = topic });
                fetch.Topics[0].Partitions.AddRange(Enumerable.Range(0, Partitions)
                    .Select(index => new ShareFetchRequest.FetchPartition { PartitionIndex = index }));
            }

            return Connection.Send<ShareFetchResponse>(fetch);
        }

        public void Release(int partition)
        {
            ShareAcknowledgeRequest request = new() { GroupId = "g", MemberId = id, ShareSessionEpoch = _epoch++ };
            request.Topics.Add(new() { TopicId = topic, Partitions = [new() { PartitionIndex = partition }] });
            request.Topics[0].Partitions[0].AcknowledgementBatches.Add(
                new() { AcknowledgeTypes = [(sbyte)AcknowledgeType.Release] });
            Connection.Send<ShareAcknowledgeResponse>(request).Await();
        }
    }
}
