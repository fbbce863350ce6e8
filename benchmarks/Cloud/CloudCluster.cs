using System.Collections.Concurrent;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Benchmarks.Report;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Benchmarks.Cloud;

/// <summary>Two brokers on the disks of rig.sh. Broker 1 is also the controller. Broker 2 reaches it at once, but is
/// itself reached over the long link. Node 3 is a cluster of its own, for a mirror.</summary>
/// <param name="tool">The command of our CLI, which formats the directories of all sides.</param>
internal sealed class CloudCluster(CloudSide side, string data, string[] tool) : IAsyncDisposable
{
    public const string Near = "127.0.0.1:9010";
    public const string Far = "192.0.2.2:9025";
    public const string Mirrors = "http://127.0.0.1:9032/v1/mirrors";

    private const string Tuning = """
        socket.send.buffer.bytes=-1
        replica.socket.receive.buffer.bytes=-1
        replica.fetch.max.bytes=10485760
        num.network.threads=16
        num.io.threads=16
        """;

    private readonly ConcurrentDictionary<int, LargeNode> _nodes = [];

    public KafkaAdmin Admin { get; } = KafkaAdmin.Create(new() { BootstrapServers = Near });

    public static LoadOptions OptionsOf(string topic) =>
        new() { Servers = [Near], Topic = topic, RecordBytes = 1000, BatchBytes = 65_536 };

    /// <summary>Creates a topic whose partitions all have these replicas, and fills it.</summary>
    public static async Task<LoadTopic> CreateAsync(string name, int partitions, int megabytes, params int[] replicas)
    {
        CreateTopicsRequest.CreatableTopic wanted = new() { Name = name, NumPartitions = -1, ReplicationFactor = -1 };
        for (int i = 0; i < partitions; i++)
        {
            wanted.Assignments.Add(new() { PartitionIndex = i, BrokerIds = [.. replicas] });
        }

        using LoadConnection connection = new(BrokerAddress.Parse(Near));
        LoadConnection.Check(connection.Call<CreateTopicsResponse>(
            new CreateTopicsRequest { TimeoutMs = 30_000, Topics = [wanted] }).Topics[0].ErrorCode);
        await new ThroughputLoad(OptionsOf(name) with { Megabytes = megabytes }).ProduceAsync();
        return new LoadTopic(OptionsOf(name));
    }

    public async Task StartAsync(int id)
    {
        int voter = id == 2 ? 1 : id;
        string config = $"{data}/cloud-{id}.properties";
        string controller = id == voter ? $",CONTROLLER://127.0.0.1:90{id}1" : "";
        await File.WriteAllTextAsync(config, $"""
            node.id={id}
            process.roles=broker{(id == voter ? ",controller" : "")}
            controller.quorum.voters={voter}@127.0.0.1:90{voter}1
            controller.listener.names=CONTROLLER
            listeners=PLAINTEXT://127.0.0.1:90{id}0,PEERS://192.0.2.1:90{id}5{controller}
            advertised.listeners=PLAINTEXT://127.0.0.1:90{id}0,PEERS://{(id == 2 ? Far : $"192.0.2.1:90{id}5")}
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,PEERS:PLAINTEXT,CONTROLLER:PLAINTEXT
            inter.broker.listener.name=PEERS
            log.dirs={LogsOf(id)}
            offsets.topic.replication.factor=1
            kraftsharp.admin.listeners=http://127.0.0.1:90{id}2
            {(side.IsTuned ? Tuning : "")}
            """);
        using LargeNode format = Run(
            [.. tool, "storage", "format", "-t", $"{new Prng((ulong)voter).NextUuid()}", "-c", config]);
        await format.WaitAsync();
        LargeNode node = _nodes[id] = Run([.. side.Server, config]);
        LoadTopic probe = new(new LoadOptions { Servers = [$"127.0.0.1:90{id}0"] });
        await Task.Run(() => LoadTopic.Retry(() =>
        {
            Thread.Sleep(node.HasEnded ? throw node.Failure("has ended") : 200);
            return probe.CallAnyBroker<MetadataResponse>(new MetadataRequest()).Brokers.Find(one => one.NodeId == id)
                ?? throw new IOException($"node {id} does not serve");
        }));

        LargeNode Run(string[] command) => new(command, $"{data}/cloud-{id}.log", limitsHeap: false);
    }

    public static void Reassign(string topic, int partitions, params int[] replicas)
    {
        AlterPartitionReassignmentsRequest request = new() { Topics = [new() { Name = topic }] };
        for (int i = 0; i < partitions; i++)
        {
            request.Topics[0].Partitions.Add(new() { PartitionIndex = i, Replicas = [.. replicas] });
        }

        using LoadConnection connection = new(BrokerAddress.Parse(Near));
        connection.Call<AlterPartitionReassignmentsResponse>(request).Responses[0].Partitions
            .ForEach(one => LoadConnection.Check(one.ErrorCode));
    }

    /// <summary>Writes a broker's records to its disk, and removes them from the page cache.</summary>
    public void Evict(int id) => LinuxFiles.Evict(LogsOf(id), "*.log");

    public void Remove(int id)
    {
        _nodes.Remove(id, out LargeNode? node);
        node!.Dispose();
        Directory.Delete(LogsOf(id), recursive: true);
    }

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        _nodes.Keys.ToList().ForEach(Remove);
    }

    private string LogsOf(int id) => id == 3 ? $"{data}/mirror" : $"{data}/disk-{id}/logs";
}
