using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

/// <summary>The work that a node with many cores takes out of its strands. The test is the thread pool.</summary>
public sealed class SpareCoreTests
{
    private List<Action>? _pool;

    [Theory]
    [InlineData(2, 40, 40)]
    [InlineData(32, 2, 2)]
    [InlineData(32, 40, 0)]
    public void FollowerFetch_CommitsWrites_AcknowledgesManyOnlyWithoutSpareCores(int cores, int writes, int inline)
    {
        ManualCluster cluster = Start(cores);
        cluster.PauseReplication(2);
        Pending<ProduceResponse>[] produces = [.. Enumerable.Range(0, writes).Select(_ => cluster.Connect().Produce())];
        _pool = [];
        FetchAsFollower(cluster, writes);
        Assert.Equal(inline, produces.Count(one => one.Response is not null));

        RunPool(cluster, new Prng(1));
        Assert.All(produces, one => Assert.Equal(ErrorCode.None, one.Result().ErrorCode));
    }

    [Fact]
    public void Acknowledgements_PoolRunsInAnyOrder_KeepTheOrderOfTheirConnection()
    {
        ManualCluster cluster = Start(cores: 32);
        cluster.PauseReplication(2);
        ManualConnection connection = cluster.Connect();
        ProduceRequest request = new() { Acks = Orders.AcksAll, TimeoutMs = Orders.TimeoutMs };
        request.TopicData.Add(new() { Name = Orders.Name, PartitionData = [new() { Records = Orders.Batch() }] });
        List<int> answered = [];
        _pool = [];
        for (int sent = 0; sent < 500; sent += 50)
        {
            foreach (int number in Enumerable.Range(sent, 50))
            {
                cluster.Run(() => connection.Enqueue(request, 12, _ => answered.Add(number)));
            }

            int flushes = connection.Flushes;
            FetchAsFollower(cluster, sent + 50);
            RunPool(cluster, new Prng((ulong)sent));
            Assert.Equal(Enumerable.Range(0, sent + 50), answered);
            Assert.Equal(flushes + 1, connection.Flushes);
        }
    }

    [Fact]
    public void ParkedFetches_ExpireInOneCallback_AreAnsweredByOtherThreadsExceptTwo()
    {
        ManualCluster cluster = Start(cores: 32);
        cluster.PauseReplication(2);
        cluster.Advance(1000);
        Pending<FetchResponse>[] fetches =
            [.. Enumerable.Range(0, 10).Select(_ => cluster.Connect().Fetch(Orders.From(0)))];
        _pool = [];
        cluster.Advance(520);
        Assert.Equal(2, fetches.Count(one => one.Response is not null));

        RunPool(cluster, new Prng(1));
        Assert.All(fetches, one => Assert.NotNull(one.Response));
    }

    [Fact]
    public void Append_FollowerHasASessionForEachPartition_WakesOnlyOne()
    {
        ManualCluster cluster = Start(cores: 32, partitions: 8);
        cluster.PauseReplication(2);
        cluster.Advance(1000);
        ReplicaManager replicas = cluster.Nodes[1].Replicas!;
        FetchParameters parameters = new() { ReplicaId = 2, MaxWaitMs = 60_000, MinBytes = 1, MaxBytes = 1000 };
        List<FetchOperation> fetches = [];
        for (int i = 0; i < 8; i++)
        {
            FetchRequest request = Orders.From(0);
            request.Topics[0].Partitions[0].Partition = i;
            FetchPlan plan = replicas.Sessions.Plan(request, version: 12, nowMs: 0);
            fetches.Add(replicas.Fetch(plan, parameters, cluster.Time.MonotonicMs()));
        }

        // A list of all eight would go to the pool.
        _pool = [];
        cluster.Connect().Produce(partition: 5);
        Assert.Empty(_pool);
        Assert.Same(fetches[5], Assert.Single(fetches, one => one.Completion.IsCompleted));
    }

    private static void FetchAsFollower(ManualCluster cluster, long offset)
    {
        FetchRequest fetch = Orders.From(offset);
        (fetch.ReplicaId, fetch.MaxWaitMs) = (2, 0);
        Assert.Equal(offset, cluster.Connect().Fetch(fetch).Result().HighWatermark);
    }

    private ManualCluster Start(int cores, int partitions = 1) =>
        new ManualCluster(NullLoggerFactory.Instance, [], Offload, cores: cores)
            .WithOrders(partitions: partitions, replicas: 2);

    private void Offload(Action work)
    {
        if (_pool is null)
        {
            work();
        }
        else
        {
            _pool.Add(work);
        }
    }

    private void RunPool(ManualCluster cluster, Prng random)
    {
        while (_pool!.Count > 0)
        {
            int next = random.Below(_pool.Count);
            Action work = _pool[next];
            _pool.RemoveAt(next);
            cluster.Run(work);
        }
    }
}
