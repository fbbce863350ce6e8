using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Sessions;

/// <summary>A session costs what it delivers, and nothing once it has ended.</summary>
public sealed class SessionCostTests
{
    private const int Partitions = 40;

    private readonly ManualCluster _cluster = new ManualCluster("max.incremental.fetch.session.cache.slots=1")
        .WithOrders(partitions: Partitions, replicas: 1);

    private ReplicaManager Replicas => _cluster.Nodes[1].Replicas!;

    private int WatchedPartitions => Replicas.Partitions.Count(partition => !partition.Consumers.IsEmpty);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void ParkedFetch_OneOfItsPartitionsGetsARecord_ReadsOnlyThatOne(bool isIncremental)
    {
        FetchSession session = Fetch(isIncremental ? 0 : -1, null, maxWaitMs: 0).Session;
        Fetch(isIncremental ? 1 : -1, session, maxWaitMs: 0);
        FetchOperation parked = Fetch(isIncremental ? 2 : -1, session, maxWaitMs: 60_000).Operation;
        Assert.Empty(session.ReadList);

        _cluster.Connect().Produce(partition: 7);

        Assert.True(parked.Completion.IsCompletedSuccessfully);
        Assert.Equal(7, Assert.Single(session.ReadList).Key.Partition);
    }

    [Fact]
    public void FetchWithoutSession_RepeatsItsPartitions_CountsEachInTheMetrics()
    {
        ManualConnection connection = _cluster.Connect();
        for (int i = 0; i < 4; i++)
        {
            Assert.Equal(Partitions, connection.Fetch(All(epoch: -1)).Await().Responses.Single().Partitions.Count);
        }

        Assert.Equal(4 * Partitions, Replicas.Partitions[0].Traffic.Fetches);
    }

    [Fact]
    public void Session_IsEvictedWhileItsFetchIsParked_ServesThatFetchAndLeavesNothing()
    {
        FetchRequest small = Orders.From(0);
        small.SessionEpoch = 0;
        int id = _cluster.Connect().Fetch(small).Await().SessionId;
        Pending<FetchResponse> parked = _cluster.Connect()
            .Fetch(new FetchRequest { SessionId = id, SessionEpoch = 1, MaxWaitMs = 60_000, MinBytes = 1 });
        int larger = _cluster.Connect().Fetch(All(epoch: 0)).Await().SessionId;
        _cluster.Connect().Fetch(new FetchRequest { SessionId = larger, SessionEpoch = -1 }).Await();
        Assert.Equal((0, 1), (Replicas.Sessions.Count, WatchedPartitions));

        _cluster.Connect().Produce();

        Assert.Equal([0], parked.Result().Offsets());
        Assert.Equal(0, WatchedPartitions);
    }

    [Fact]
    public void Session_OfAKilledConsumer_CostsOnlyOneAppend()
    {
        _cluster.Connect().Fetch(All(epoch: 0)).Await();

        _cluster.Connect().Produce();

        Assert.Equal(Partitions - 1, WatchedPartitions);
    }

    [Fact]
    public void Connection_ClosesWhileItsFetchIsParked_LeavesNothing()
    {
        ManualConnection connection = _cluster.Connect();
        connection.Fetch(All(epoch: -1));
        Assert.Equal(Partitions, WatchedPartitions);

        connection.Close();

        Assert.Equal((0, 0), (WatchedPartitions, Replicas.KeptSessions.Bytes));
    }

    [Fact]
    public void KeptSessions_MemoryLimitReached_KeepsAnotherOnlyAfterOneHasEnded()
    {
        FetchSession[] sessions =
            [.. Enumerable.Range(0, 2).Select(_ => Replicas.Sessions.Plan(All(-1), 12, 0).Session)];
        KeptSessions kept = new(maxBytes: 3 * sessions[0].SizeBytes);
        Assert.Equal([true, false], sessions.Select(session => kept.TryKeep(session, nowMs: 0)));

        sessions[0].Leave();
        sessions[0].Dispose();

        Assert.True(kept.TryKeep(sessions[1], nowMs: 0));
    }

    private static FetchRequest All(int epoch)
    {
        FetchRequest request = Orders.From(new long[Partitions]);
        request.SessionEpoch = epoch;
        return request;
    }

    private (FetchSession Session, FetchOperation Operation) Fetch(int epoch, FetchSession? last, int maxWaitMs)
    {
        long nowMs = _cluster.Time.MonotonicMs();
        FetchRequest request = epoch > 0 ? new() { SessionId = last!.Id, SessionEpoch = epoch } : All(epoch);
        FetchPlan plan = Replicas.Sessions.Plan(request, version: 12, nowMs, last);
        Assert.True(epoch >= 0 || Replicas.KeptSessions.TryKeep(plan.Session, nowMs));
        FetchParameters parameters = new() { ReplicaId = -1, MaxWaitMs = maxWaitMs, MinBytes = 1, MaxBytes = 1000 };
        return (plan.Session, Replicas.Fetch(plan, parameters, nowMs));
    }
}
