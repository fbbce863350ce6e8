using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

/// <summary>An operator's ordinary work stops no partition, and loses no coordinator's state.</summary>
public sealed class RoutineWorkTests
{
    [Fact]
    public void Reassignment_OfTheOnlyReplica_RaisesTheMinimumOnlyAtItsEnd()
    {
        ManualCluster cluster = new ManualCluster().WithOrders("min.insync.replicas=2", replicas: 1);
        cluster.Connect().Produce();
        cluster.PauseReplication(2);
        cluster.AddReplica(0);
        cluster.Advance(100);

        Assert.Equal(ErrorCode.None, cluster.Connect().Produce().Result().ErrorCode);
        Assert.Equal((2, true), (cluster.Log(1).HighWatermark, StateOf(cluster).IsReassigning));

        cluster.ResumeReplication(2);
        cluster.AdvanceUntil(() => !StateOf(cluster).IsReassigning);
        cluster.Fence(2);

        Assert.Equal(ErrorCode.NotEnoughReplicas, cluster.Connect().Produce().Result().ErrorCode);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void DirectoryMove_WhileAFollowerJoinsTheIsr_CommitsNothingWithoutIt(bool isControllerSlow)
    {
        ManualCluster cluster = new ManualCluster("log.dirs=/a,/b").WithOrders(replicas: 1);
        cluster.Connect().Produce();
        cluster.PauseReplication(2);
        cluster.AddReplica(0);
        cluster.Advance(100);

        // Either the proposal stays pending, or only its response reaches the leader, and not the metadata.
        TaskCompletionSource flush = new();
        cluster.Disks[0].OnFlush = _ => isControllerSlow ? flush.Task : Task.CompletedTask;
        cluster.PauseReplication(1, isMetadata: true);
        cluster.ResumeReplication(2);
        cluster.Advance(200);
        cluster.PauseReplication(2);
        string target = cluster.Log(1).Directory.StartsWith("/a", StringComparison.Ordinal) ? "/b" : "/a";
        AlterReplicaLogDirsRequest request = new() { Dirs = [new() { Path = target }] };
        request.Dirs[0].Topics.Add(new() { Name = Orders.Name, Partitions = [0] });
        cluster.Call<AlterReplicaLogDirsResponse>(request);
        cluster.Advance(100);
        Assert.StartsWith(target, cluster.Log(1).Directory, StringComparison.Ordinal);

        Pending<ProduceResponse> write = cluster.Connect().Produce();
        cluster.Advance(100);
        Assert.Null(write.Response);

        cluster.Run(flush.SetResult);
        cluster.ResumeReplication(1, isMetadata: true);
        cluster.ResumeReplication(2);
        write.Await();
        Assert.Equal((ErrorCode.None, 2), (write.Result().ErrorCode, cluster.Log(2).LogEndOffset));
    }

    [Theory]
    [InlineData(false, false, 1)]
    [InlineData(true, false, 2)]
    [InlineData(false, true, 2)]
    public void MinIsr_WhileAnOlderControllerTrustsAnAbsentReplica_CountsAllReplicas(
        bool isEligible, bool wasEligible, int expected)
    {
        PartitionRegistration partition = new()
        {
            Replicas = [1, 2, 3],
            AddingReplicas = [2, 3],
            Isr = [1],
            Elr = isEligible ? [2] : [],
            LastKnownElr = wasEligible ? [2] : [],
        };

        Assert.Equal(expected, partition.EffectiveMinIsr(configured: 2));
    }

    [Fact]
    public void DirectoryMoves_OntoASlowDisk_CopyOnlyTwoPiecesAheadOfItsFlushes()
    {
        const int BatchBytes = 1_000_000;
        ManualCluster cluster = new ManualCluster("log.dirs=/a,/b").WithOrders(null, 8, replicas: 1);
        int[] moving = [.. Enumerable.Range(0, 8).Where(index => DirectoryOf(index) == "/b")];
        foreach (int index in moving.SelectMany(index => Enumerable.Repeat(index, 7)))
        {
            cluster.Connect().Produce(Orders.Batch(BatchBytes), partition: index).Await();
        }

        AlterReplicaLogDirsRequest request = new() { Dirs = [new() { Path = "/a" }] };
        request.Dirs[0].Topics.Add(new() { Name = Orders.Name, Partitions = [.. moving] });
        TaskCompletionSource flush = new();
        cluster.Disks[1].OnFlush =
            path => path.Contains("-future", StringComparison.Ordinal) ? flush.Task : Task.CompletedTask;
        cluster.Call<AlterReplicaLogDirsResponse>(request);
        cluster.Advance(1000);

        var dirs = cluster.Call<DescribeLogDirsResponse>(new DescribeLogDirsRequest { Topics = null });
        var copies = dirs.Results[0].Topics[0].Partitions.Where(one => one.IsFutureKey);
        Assert.Equal([0, 0, 4, 4], copies.Select(one => one.PartitionSize / BatchBytes).Order());

        cluster.Run(flush.SetResult);
        cluster.AdvanceUntil(() => moving.All(index => DirectoryOf(index) == "/a"));
        Assert.All(moving, index => Assert.Equal(7, cluster.Log(1, index).LogEndOffset));

        string DirectoryOf(int index) => cluster.Log(1, index).Directory[..2];
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void DirectoryMoves_CancelledDuringAFlush_KeepThatCopyUntilItEnds(bool beginsAgain)
    {
        ManualCluster cluster = new ManualCluster("log.dirs=/a,/b").WithOrders(null, 8, replicas: 1);
        int[] moving = [.. Enumerable.Range(0, 8).Where(index => DirectoryOf(index) == "/b")];
        Array.ForEach(moving, index => cluster.Connect().Produce(partition: index).Await());
        TaskCompletionSource flush = new();
        cluster.Disks[1].OnFlush =
            path => path.Contains("-future", StringComparison.Ordinal) ? flush.Task : Task.CompletedTask;
        Move("/a");

        Move("/b");
        Assert.Equal(2, Copies());
        Move(beginsAgain ? "/a" : "/b");
        Assert.Equal(beginsAgain ? 4 : 2, Copies());
        cluster.Run(flush.SetResult);
        cluster.Advance(1000);

        Assert.Equal(0, Copies());
        Assert.All(moving, index => Assert.Equal(beginsAgain ? "/a" : "/b", DirectoryOf(index)));

        string DirectoryOf(int index) => cluster.Log(1, index).Directory[..2];

        int Copies() => cluster.Disks[1].ListDirectories("/a")
            .Count(name => name.EndsWith("-future", StringComparison.Ordinal));

        void Move(string path)
        {
            AlterReplicaLogDirsRequest request = new() { Dirs = [new() { Path = path }] };
            request.Dirs[0].Topics.Add(new() { Name = Orders.Name, Partitions = [.. moving] });
            cluster.Call<AlterReplicaLogDirsResponse>(request);
            cluster.Advance(100);
        }
    }

    [Fact]
    public void Shutdown_DuringTheFlushOfAMove_WaitsForIt()
    {
        ManualCluster cluster = new ManualCluster("log.dirs=/a,/b").WithOrders(replicas: 1);
        cluster.Connect().Produce().Await();
        TaskCompletionSource flush = new();
        cluster.Disks[1].OnFlush =
            path => path.Contains("-future", StringComparison.Ordinal) ? flush.Task : Task.CompletedTask;
        string target = cluster.Log(1).Directory.StartsWith("/a", StringComparison.Ordinal) ? "/b" : "/a";
        AlterReplicaLogDirsRequest request = new() { Dirs = [new() { Path = target }] };
        request.Dirs[0].Topics.Add(new() { Name = Orders.Name, Partitions = [0] });
        cluster.Call<AlterReplicaLogDirsResponse>(request);
        cluster.Advance(100);

        Task? shutdown = null;
        cluster.Run(() => shutdown = cluster.Nodes[1].Replicas!.ShutdownAsync());
        Assert.False(shutdown!.IsCompleted);
        cluster.Run(flush.SetResult);

        Assert.True(shutdown.IsCompletedSuccessfully);
        Assert.DoesNotContain(
            cluster.Disks[1].ListDirectories(target), name => name.EndsWith("-future", StringComparison.Ordinal));
    }

    [Fact]
    public void DirectoryMoves_WhileOneSwapIsSlow_LeaveTheOtherReplicasServing()
    {
        const int Count = 12;
        ManualCluster cluster = new ManualCluster("log.dirs=/a,/b").WithOrders(null, Count, replicas: 1);
        int[] moving = [.. Enumerable.Range(0, Count).Where(index => DirectoryOf(index) == "/b")];
        Array.ForEach(moving, index => cluster.Connect().Produce(partition: index));
        AlterReplicaLogDirsRequest request = new() { Dirs = [new() { Path = "/a" }] };
        request.Dirs[0].Topics.Add(new() { Name = Orders.Name, Partitions = [.. moving] });
        TaskCompletionSource flush = new();

        // The records that arrive after the copy was flushed make the swap flush again.
        cluster.Disks[1].OnFlush = path =>
        {
            if (path.Contains("-future", StringComparison.Ordinal) && !moving.Any(IsDetached))
            {
                Array.ForEach(moving, index => cluster.Log(1, index).AppendAsLeader(Orders.Batch(), 0));
            }

            return moving.Any(IsDetached) ? flush.Task : Task.CompletedTask;
        };
        cluster.Call<AlterReplicaLogDirsResponse>(request);
        cluster.Advance(1000);

        Assert.Single(moving, IsDetached);
        var dirs = cluster.Call<DescribeLogDirsResponse>(new DescribeLogDirsRequest { Topics = null });
        Assert.Equal(
            moving,
            dirs.Results[0].Topics[0].Partitions.Where(one => one.IsFutureKey).Select(one => one.PartitionIndex));

        cluster.Disks[1].OnFlush = null;
        cluster.Run(flush.SetResult);
        cluster.AdvanceUntil(() => moving.All(index => DirectoryOf(index) == "/a"));

        bool IsDetached(int index) => DirectoryOf(index) is null;

        string? DirectoryOf(int index) =>
            cluster.Nodes[1].Replicas!.Get(new TopicPartition(Orders.Name, index))?.LogDirectory;
    }

    [Theory]
    [InlineData(TopicNames.ConsumerOffsets)]
    [InlineData(TopicNames.TransactionState)]
    [InlineData(TopicNames.ShareGroupState)]
    [InlineData(TopicNames.RemoteLogMetadata)]
    public void CreatePartitions_InATopicOfTheNodes_NeedsConsent(string topic)
    {
        ManualCluster cluster = new();
        cluster.Call<CreateTopicsResponse>(
            new CreateTopicsRequest { Topics = [new() { Name = topic, NumPartitions = 1, ReplicationFactor = 3 }] });
        CreatePartitionsRequest request = new() { TimeoutMs = Orders.TimeoutMs };
        request.Topics.Add(new() { Name = topic, Count = 2, Assignments = null });

        Assert.Equal(ErrorCode.PolicyViolation, cluster.Call<CreatePartitionsResponse>(request).Results[0].ErrorCode);
        Assert.Null(cluster.Nodes[0].Image.Topics.Partition(topic, 1));

        request.UnknownTags = OwnMessages.GrowthConsent.ToFields(true);

        Assert.Equal(ErrorCode.None, cluster.Call<CreatePartitionsResponse>(request).Results[0].ErrorCode);
        Assert.NotNull(cluster.Nodes[0].Image.Topics.Partition(topic, 1));
    }

    private static PartitionRegistration StateOf(ManualCluster cluster) =>
        cluster.Nodes[1].Image.Topics.Partition(Orders.Name, 0)!;
}
