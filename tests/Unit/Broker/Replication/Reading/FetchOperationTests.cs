using System.Runtime.CompilerServices;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Reading;

/// <summary>The memory rules of a parked fetch.</summary>
public sealed class FetchOperationTests
{
    private readonly ManualCluster _cluster = new ManualCluster().WithOrders(partitions: 2);

    [Fact]
    public void ParkedFetch_RunsOutOfMemoryWhenWoken_FailsAlone()
    {
        FetchOperation fetch = Park(_ => throw new InsufficientMemoryException());

        Assert.Equal(ErrorCode.None, _cluster.Connect().Produce().Result().ErrorCode);
        Assert.IsType<InsufficientMemoryException>(fetch.Completion.Exception?.InnerException);
    }

    [Fact]
    public void ParkedFetch_CompletesBeforeItsDeadline_IsReleased()
    {
        WeakReference fetch = ParkAndWake();
        GC.Collect();

        Assert.False(fetch.IsAlive);
        GC.KeepAlive(_cluster);
    }

    [Fact]
    public void ParkedFetch_IsWokenInVainByEachOfItsPartitions_DoesNotMultiplyItsWork()
    {
        ReplicaManager replicas = new ManualCluster().WithOrders(partitions: 16).Nodes[1].Replicas!;
        FetchPlan plan = replicas.Sessions.Plan(Orders.From(new long[16]), version: 12, nowMs: 0);
        FetchParameters parameters = new() { ReplicaId = -1, MaxWaitMs = 60_000, MinBytes = 1, MaxBytes = 1000 };
        FetchOperation fetch = replicas.Fetch(plan, parameters, replicas.Time.MonotonicMs());
        long before = GC.GetAllocatedBytesForCurrentThread();

        foreach (var partition in replicas.Partitions)
        {
            using WakeScope wakes = WakeList.Open();
            partition.Consumers.Wake(wakes);
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1_000_000);
        Assert.False(fetch.Completion.IsCompleted);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference ParkAndWake()
    {
        WeakReference fetch = new(Park(admit: null));
        _cluster.Connect().Produce();
        return fetch;
    }

    private FetchOperation Park(Func<long, int>? admit)
    {
        ReplicaManager replicas = _cluster.Nodes[1].Replicas!;
        FetchPlan plan = replicas.Sessions.Plan(Orders.From(0, 0), version: 12, nowMs: 0);
        FetchParameters parameters = new() { ReplicaId = -1, MaxWaitMs = 60_000, MinBytes = 1, MaxBytes = 1000 };
        return replicas.Fetch(plan, parameters with { Admit = admit }, replicas.Time.MonotonicMs());
    }
}
