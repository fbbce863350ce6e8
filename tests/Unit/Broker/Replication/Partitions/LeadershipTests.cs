using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Partitions;

/// <summary>The changes of a replica's role and of its ISR.</summary>
public sealed class LeadershipTests
{
    private readonly LoneBroker _broker = new();

    private List<SentRequest<AlterPartitionRequest>> Proposals => _broker.Peers.Open<AlterPartitionRequest>();

    [Fact]
    public void Assignment_IsStale_ChangesNothing()
    {
        PartitionAppend write = _broker.Assign(leader: 2).Assign(leader: 1).Produce();

        _broker.Partition.Assign(new PartitionAssignment(2, 0, 0, [1, 2], [1, 2]), new AckRules(MinIsr: 1));

        Assert.Null(LoneBroker.Result(write));
        _broker.FetchAs(2, 1);
        Assert.Equal(ErrorCode.None, LoneBroker.Result(write));
    }

    [Fact]
    public void Follower_BecomesTheLeader_StopsFetchingAndStartsItsEpochBeforeAnyWrite()
    {
        _broker.Assign(leader: 2).Respond(Fetches.Records([0, 1]));

        _broker.Assign(leader: 1);

        Assert.True(_broker.SentFetch().IsCut);
        Assert.Equal((1, 2), (_broker.Log.LatestEpoch, _broker.Log.EndOffsetForEpoch(0).EndOffset));
    }

    [Fact]
    public void Timeline_LeaderAndIsrChange_HasAnEventForEachNewLeader()
    {
        _broker.Assign(leader: 2).Assign(leader: 2, isr: [2]).Assign(leader: -1).Assign(leader: 1).Assign(1, isr: [1]);

        Assert.Equal(["follows", "leads"], _broker.Partition.Timeline.Events.Select(static one => one.What));
        Assert.Equal((1, 1), (_broker.CountLogged("following broker 2"), _broker.CountLogged("became leader")));
    }

    [Fact]
    public void Write_WaitsForAFollowerThatWasAboutToJoin_IsAcknowledgedWhenItsBrokerIsFenced()
    {
        ProposeBroker2().Respond(Response(new() { ErrorCode = ErrorCode.IneligibleReplica }));
        PartitionAppend write = _broker.Produce();
        Assert.Null(LoneBroker.Result(write));

        _broker.Commit(LoneBroker.Registration(2, isFenced: true));

        Assert.Equal(ErrorCode.None, LoneBroker.Result(write));
    }

    [Fact]
    public void Write_WaitsForAFollowerThatLags_IsAcknowledgedWithTheControllersResponse()
    {
        _broker.Assign(leader: 1).Time.Advance(45_000);
        PartitionAppend write = _broker.Produce();

        Proposals.Single().Respond(Response(new() { LeaderId = 1, PartitionEpoch = 1, Isr = [1] }));

        Assert.Equal(ErrorCode.None, LoneBroker.Result(write));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Proposal_ItsResultIsUnknown_IsSentAgainAfterABackoff(bool hasResponse)
    {
        SentRequest<AlterPartitionRequest> first = ProposeBroker2();

        if (hasResponse)
        {
            first.Respond(Response(new() { ErrorCode = ErrorCode.UnknownServerError }));
        }
        else
        {
            first.Fail(RpcStatus.TimedOut);
        }

        Assert.Empty(Proposals);
        _broker.Time.Advance(50);
        Assert.Equal(2, Proposals.Single().Request.Topics[0].Partitions[0].NewIsrWithEpochs.Count);
    }

    [Fact]
    public void Leader_HasLostTheVotersAndAFollowerNamesANewerEpoch_RejectsWrites()
    {
        _broker.Assign(leader: 1).Replicas.RenewLease(_broker.Time.NowMs - 2000, timeoutMs: 1000);
        PartitionAppend waiting = _broker.Produce(acks: 1);
        Assert.Null(LoneBroker.Result(waiting));
        FetchRequest request = Orders.From(1);
        request.ReplicaId = 2;
        request.Topics[0].Partitions[0].CurrentLeaderEpoch = 1;

        Assert.Equal(ErrorCode.UnknownLeaderEpoch, _broker.Fetch(request).Result().ErrorCode);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, LoneBroker.Result(_broker.Produce(acks: 1)));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, LoneBroker.Result(waiting));
    }

    [Theory]
    [InlineData(2000, false)]
    [InlineData(0, true)]
    public void Follower_FetchesAfterAGap_MustReturnSoonOnlyIfTheLeaderIsInDoubt(int silenceMs, bool isParked)
    {
        _broker.Assign(leader: 1).Time.Advance(3000);
        _broker.Replicas.RenewLease(_broker.Time.NowMs - silenceMs, timeoutMs: 1000);
        FetchRequest request = Orders.From(0);
        request.ReplicaId = 2;

        FetchOperation fetch = _broker.Fetch(request);
        _broker.Time.Advance(20);

        Assert.Equal(isParked, fetch.IsParked());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void FollowerStep_MayWaitForTheDisk_RunsOnAThreadThatIsNotShared(bool mayFlush)
    {
        Step step = new(mayFlush);

        _broker.Assign(leader: 2).Partition.Follow(step);

        Assert.Equal(!mayFlush, step.WasThreadShared);
    }

    private SentRequest<AlterPartitionRequest> ProposeBroker2()
    {
        _broker.Assign(leader: 1, isr: [1]).FetchAs(2, 0);
        return Proposals.Single();
    }

    private AlterPartitionResponse Response(AlterPartitionResponse.PartitionData data) =>
        new() { Topics = [new() { TopicId = _broker.TopicId, Partitions = [data] }] };

    private sealed class Step(bool mayFlush) : IFollowerStep
    {
        public bool MayFlush => mayFlush;

        public bool? WasThreadShared { get; private set; }

        public void Run(ReplicationState state) => WasThreadShared = Strand.IsThreadShared;
    }
}
