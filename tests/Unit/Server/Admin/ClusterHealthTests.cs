using System.Buffers;
using System.Text;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Metrics;
using KRaftSharp.Tests.Unit.Broker;

namespace KRaftSharp.Tests.Unit.Server.Admin;

/// <summary>Health and its metrics on a cluster with min.insync.replicas=2.</summary>
public sealed class ClusterHealthTests
{
    private readonly ManualCluster _cluster = new("min.insync.replicas=2", "log.dirs=/a,/b");

    private MetadataImage Image => _cluster.Nodes[1].Image;

    private EffectiveConfigs Configs => new(_cluster.Nodes[1].Config.Properties, 1);

    [Fact]
    public void Health_TopicWithOneReplica_IsGreen()
    {
        _cluster.WithOrders(replicas: 1);

        Assert.Empty(Reasons());
        Assert.Contains("kafka_server_replicamanager_underminisrpartitioncount 0", Metrics());
        Assert.Contains("""kafka_cluster_partition_atminisr{topic="orders",partition="0"} 1""", Metrics());
    }

    [Fact]
    public void Health_OneOfTwoReplicasIsFenced_IsUnderMinIsr()
    {
        _cluster.WithOrders(replicas: 2).Fence(2);

        Assert.Contains(Reasons(), reason => reason is { Code: "under-min-isr", Status: HealthStatus.Red });
        Assert.Contains("kafka_server_replicamanager_underminisrpartitioncount 1", Metrics());
        Assert.Contains("kafka_server_replicamanager_underreplicatedpartitions 1", Metrics());
        Assert.Contains("""kafka_cluster_partition_underminisr{topic="orders",partition="0"} 1""", Metrics());
    }

    [Fact]
    public void Metrics_ReassignmentAddsAReplica_IsNotUnderReplicated()
    {
        _cluster.WithOrders(replicas: 2).Connect().Produce();
        _cluster.PauseReplication(3);
        _cluster.Call<AlterPartitionReassignmentsResponse>(new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = Orders.Name, Partitions = [new() { Replicas = [1, 2, 3] }] }],
        });
        _cluster.AdvanceUntil(() => Image.Topics.Partition(Orders.Name, 0)!.IsReassigning);

        Assert.Contains("kafka_server_replicamanager_underreplicatedpartitions 0", Metrics());
    }

    [Fact]
    public void FailedDisk_ItsReplicas_AreOfflineInMetricsHealthAndMetadata()
    {
        _cluster.WithOrders(partitions: 2);
        int lost = _cluster.Log(1).Directory.StartsWith("/b", StringComparison.Ordinal) ? 0 : 1;
        _cluster.Connect().Produce(partition: lost);
        _cluster.Disks[1].DeleteDirectory("/b"); // The next checkpoint fails.
        _cluster.AdvanceUntil(() => Reasons().Count > 0);

        Assert.Contains("kafka_server_replicamanager_offlinereplicacount 1", Metrics());
        Assert.Contains("kafka_server_replicamanager_partitioncount 2", Metrics());
        Assert.Contains("kafka_log_logmanager_offlinelogdirectorycount 1", Metrics());
        Assert.Equal([$"orders-{lost} on broker 1"], Reasons().Single(one => one.Code == "offline-replicas").Examples);
        var partitions = _cluster.Call<MetadataResponse>(new MetadataRequest { Topics = null }).Topics[0].Partitions;
        Assert.Equal([1], partitions[lost].OfflineReplicas);
        Assert.Empty(partitions[1 - lost].OfflineReplicas);
    }

    [Fact]
    public void DamagedLog_HasNoWholeReplica_IsCountedAndNotCopied()
    {
        _cluster.WithOrders(replicas: 1).Connect().Produce();
        string path = _cluster.Log(1).Segments[0].File.Path;
        using IStorageFile file = _cluster.Disks[1].Open(path, StorageOpenMode.Existing);
        file.Write([0x7f], 8);
        _cluster.Call<AlterPartitionReassignmentsResponse>(new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = Orders.Name, Partitions = [new() { Replicas = [1, 2, 3] }] }],
        });
        _cluster.Advance(5000);

        Assert.Contains($$"""kraftsharp_log_directory_damaged_logs{logdirectory="{{path[..2]}}"} 1""", Metrics());
        Assert.Contains("kafka_log_logmanager_offlinelogdirectorycount 0", Metrics());
        Assert.Equal(0, _cluster.Log(3).LogEndOffset);
    }

    [Fact]
    public void FullDisk_HeldTheOnlyReplica_IsNamedAndNeedsNoStart()
    {
        _cluster.WithOrders("flush.messages=1", partitions: 2, replicas: 1);
        int lost = _cluster.Log(1).Directory.StartsWith("/b", StringComparison.Ordinal) ? 0 : 1;
        _cluster.Disks[1].OnFlush = path => path.StartsWith("/b", StringComparison.Ordinal)
            ? Task.FromException(new StorageException(StorageErrorKind.NoSpace, path))
            : Task.CompletedTask;
        _cluster.Connect().Produce(partition: lost);
        _cluster.AdvanceUntil(() => Reasons().Any(reason => reason.Code == "leaderless"));
        OfflinePartitionsData offline = new()
        {
            Partitions = [new() { Topic = Orders.Name, PartitionIndex = lost, AwaitedIds = [1] }],
        };

        string advice = ClusterHealth.Reasons(Image, PartitionCensus.Of(Image, Configs), offline)[0].Details![^1];

        Assert.StartsWith("Node 1 runs, but a log directory is offline: free space", advice);
        Assert.DoesNotContain("Start the", advice);
        Assert.Equal(["/b"], _cluster.Nodes[1].Disks.Where(disk => disk.IsFull).Select(disk => disk.Path));
    }

    [Fact]
    public void FailedDisk_IdleAndLeavingAnEmptyMountPoint_IsDetected()
    {
        _cluster.WithOrders(partitions: 2).Advance(6000);

        _cluster.Disks[1].DeleteDirectory("/b");
        _cluster.Disks[1].CreateDirectory("/b");
        _cluster.Advance(6000);

        Assert.Contains("kafka_log_logmanager_offlinelogdirectorycount 1", Metrics());
        Assert.Contains("kafka_server_replicamanager_offlinereplicacount 1", Metrics());
    }

    [Theory]
    [InlineData(1, "leaderless orders-0")]
    [InlineData(2, "under-min-isr orders-0")]
    [InlineData(3, null)]
    public void SafeToRestart_ByReplicationFactor_NamesWhatWouldFail(int replicas, string? expected)
    {
        _cluster.WithOrders(replicas: replicas);

        var reasons = ClusterHealth.CheckRestart(Image, Configs, broker: 1);

        Assert.Equal(expected, reasons.Select(reason => $"{reason.Code} {reason.Examples[0]}").SingleOrDefault());
        Assert.All(reasons, reason => Assert.StartsWith("1 partition would ", reason.Message));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [InlineData(3, true)]
    public void SafeToRestart_ByReplicationFactor_WaitsOnlyForAMissingReplica(int replicas, bool waits)
    {
        _cluster.WithOrders(replicas: replicas);
        string? expected = waits ? "1 partition needs node 2 to be up and in sync" : null;

        Assert.Null(Awaited(unreachable: -1));
        Assert.Equal(expected, Awaited(unreachable: 2));
        _cluster.Fence(2);
        Assert.Equal(expected, Awaited(unreachable: -1));

        string? Awaited(int unreachable) =>
            ClusterHealth.AwaitedReplicas(Image, Configs, 1, id => id == unreachable).SingleOrDefault()?.Message;
    }

    [Theory]
    [InlineData(true, 0, 100, 100)]
    [InlineData(true, 5000, 0, 100)]
    [InlineData(false, 0, 100, 5000)]
    [InlineData(false, 0)]
    public void SafeToRestart_FirstVoter_NeedsAMajorityOfLiveOthers(bool isSafe, params int[] lagsMs)
    {
        QuorumData quorum = new(
            0, 1, 0, [.. lagsMs.Select((lag, id) => new QuorumReplicaData(id, "", 0, 0, 9000 - lag, 9000 - lag))], []);

        Assert.Equal(isSafe, ClusterHealth.CheckVoterRestart(quorum, ClusterImage.Empty, 0, 2000).Count == 0);
    }

    [Theory]
    [InlineData(2, "unreachable-nodes")]
    [InlineData(3, "fenced-brokers")]
    public void Causes_FencedBroker_ExplainsItsPartitions(int unreachable, string cause)
    {
        _cluster.WithOrders(replicas: 2).Fence(2);

        Dictionary<string, string?> causes = CausesWithout(unreachable);

        Assert.All(
            ["under-min-isr", "under-replicated", "offline-replicas"], code => Assert.Equal(cause, causes[code]));
        Assert.Equal(unreachable == 2 ? cause : null, causes["fenced-brokers"]);
    }

    [Fact]
    public void Causes_AReplicaThatRunsLagsToo_LeavesItsFindingAlone()
    {
        _cluster.WithOrders(replicas: 3).Fence(2);
        _cluster.PauseReplication(3);
        _cluster.Connect().Produce(acks: 1);
        _cluster.AdvanceUntil(() => Image.Topics.Partition(Orders.Name, 0)!.Isr.Length == 1);

        Dictionary<string, string?> causes = CausesWithout(2);

        Assert.Equal((null, "unreachable-nodes"), (causes["under-replicated"], causes["offline-replicas"]));
    }

    [Fact]
    public void Examples_ManyPartitions_NameEachTopicOfUsersFirst()
    {
        string[] names = [.. Enumerable.Range(0, 50).Select(id => $"__consumer_offsets-{id}"), "a-b-0", "a-b-1", "c-4"];
        PartitionCensus census = new(3, names.Length, [], names, [], 0, 0, []);

        Assert.Equal(
            ["a-b-0", "c-4", "a-b-1", "__consumer_offsets-0"],
            ClusterHealth.Reasons(Image, census)[0].Examples.Take(4));
    }

    private Dictionary<string, string?> CausesWithout(int node) =>
        (HealthResult.Of(Reasons()) with { Unreachable = [new(node, 0, "does not respond")] })
        .WithCauses(Image, Configs).Reasons.ToDictionary(reason => reason.Code, reason => reason.Cause);

    private IReadOnlyList<HealthReason> Reasons() =>
        ClusterHealth.Reasons(Image, PartitionCensus.Of(Image, Configs));

    private string[] Metrics()
    {
        ArrayBufferWriter<byte> bytes = new();
        PrometheusText text = new(bytes);
        new PartitionMetrics(_cluster.Nodes[1], Configs).Write(text);
        return Encoding.UTF8.GetString(bytes.WrittenSpan).Split('\n');
    }
}
