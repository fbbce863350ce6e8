using System.Globalization;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Tiering;

/// <summary>Replaces three tiered nodes of Apache Kafka one by one, under load and with their history.</summary>
/// <param name="plugin">The properties with which Kafka uses its storage plugin.</param>
/// <param name="storeUrl">The same store for our nodes; empty if they read the plugin's keys.</param>
internal sealed class TieredMove(string[] plugin, string storeUrl, int portBase)
{
    private const string Topic = "history";
    private const int Partitions = 3;

    private static readonly int[] Ids = [1, 2, 3];
    private static readonly TopicPartition[] All =
        [.. Enumerable.Range(0, Partitions).Select(static index => new TopicPartition(Topic, index))];

    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-tiered-move-").FullName;
    private readonly string _clusterId = new Uuid(Random.Shared.Next(), Random.Shared.NextInt64()).ToString();
    private readonly Dictionary<int, NodeProcess> _nodes = [];

    private string Bootstrap => string.Join(',', Ids.Select(id => $"127.0.0.1:{portBase + (2 * id)}"));

    public async Task RunAsync()
    {
        try
        {
            foreach (int id in Ids)
            {
                _nodes[id] = new NodeProcess(Configure(id, plugin), Path.Combine(_folder, $"{id}"), _clusterId)
                {
                    KafkaJars = Installed.JavaClassPath,
                };
            }

            await Task.WhenAll(_nodes.Values.Select(static node => node.StartAsync()));
            await MoveAsync();
        }
        catch
        {
            await Task.WhenAll(Ids.Select(id => File.WriteAllLinesAsync($"{_folder}/{id}.log", _nodes[id].Output)));
            await Console.Error.WriteLineAsync($"The logs and the data are in {_folder}");
            throw;
        }
        finally
        {
            await Task.WhenAll(_nodes.Values.Select(static node => node.KillAsync()));
        }

        Directory.Delete(_folder, recursive: true);
    }

    private async Task MoveAsync()
    {
        await using KafkaAdmin admin = KafkaAdmin.Create(new ClientOptions { BootstrapServers = Bootstrap });
        await admin.Topics.CreateAsync(new NewTopic(Topic)
        {
            Assignments = [[1, 2, 3], [2, 3, 1], [3, 1, 2]],
            Configs = new Dictionary<string, string>
            {
                ["remote.storage.enable"] = "true",
                ["segment.bytes"] = "1048576",
                ["local.retention.bytes"] = "1",
            },
        });
        await using NumberedLoad load = new(Bootstrap, All);
        await CheckAsync("three nodes of Kafka");
        foreach (int id in Ids)
        {
            await _nodes[id].StopAsync();
            _nodes[id].KafkaJars = null;
            Configure(id, storeUrl.Length == 0 ? plugin : OwnProperties());
            await _nodes[id].StartAsync();
            await LeadAsync(admin, All[id - 1], id);
            await CheckAsync($"node {id} is ours");
            if (id == 1)
            {
                await RejoinAsync(admin, All[1], 1);
                await CheckAsync("our new replica behind Kafka's leader leads");
                await RejoinAsync(admin, All[0], 3);
                await CheckAsync("Kafka's new replica behind our leader leads");
            }
        }

        await load.StopAsync();
        Console.WriteLine($"after the load: {await load.ReadBackAsync()} records, each once and in order");

        // Each leader must tier another segment, and serve the whole history.
        async Task CheckAsync(string step)
        {
            foreach ((TopicPartition partition, Outcome<ListedOffset> end) in
                await admin.Logs.ListOffsetsAsync(All, OffsetSpec.Latest))
            {
                await Wait.UntilAsync(async () => await LocalStartAsync(admin, partition) > end.Value.Offset);
            }

            Console.WriteLine($"{step}: read {await load.ReadBackAsync()} records back");
        }
    }

    private static async Task<long> LocalStartAsync(KafkaAdmin admin, TopicPartition partition) =>
        (await admin.Logs.ListOffsetsAsync([partition], OffsetSpec.EarliestLocal))[partition].Value.Offset;

    /// <summary>Removes a replica and adds it again. The leader no longer has the first records on its disk.</summary>
    private static async Task RejoinAsync(KafkaAdmin admin, TopicPartition partition, int id)
    {
        await AssignAsync(admin, partition, [.. Ids.Except([id])]);
        await LeadAsync(admin, partition, id);
    }

    /// <summary>Waits until all replicas of the topic are in sync, and a node leads a partition.</summary>
    private static async Task LeadAsync(KafkaAdmin admin, TopicPartition partition, int id)
    {
        await AssignAsync(admin, partition, [id, .. Ids.Except([id])]);
        await Wait.UntilAsync(async () =>
        {
            await admin.Partitions.ElectLeadersAsync(ElectionType.Preferred, [partition]);
            return (await admin.Topics.DescribeAsync(Topic)).Partitions.All(static one => one.Isr.Count == Ids.Length)
                && (await StateAsync(admin, partition)).LeaderId == id;
        });
    }

    private static async Task AssignAsync(KafkaAdmin admin, TopicPartition partition, int[] replicas)
    {
        await admin.Partitions.ReassignAsync(
            new Dictionary<TopicPartition, IReadOnlyList<int>?> { [partition] = replicas });
        await Wait.UntilAsync(async () => (await StateAsync(admin, partition)).Replicas.SequenceEqual(replicas));
    }

    private static async Task<PartitionView> StateAsync(KafkaAdmin admin, TopicPartition partition) =>
        (await admin.Topics.DescribeAsync(Topic)).Partitions[partition.Partition];

    private string[] OwnProperties() =>
    [
        .. plugin.Where(static line => !line.StartsWith("rsm.config.", StringComparison.Ordinal)
            && !line.StartsWith("remote.log.storage.manager.", StringComparison.Ordinal)),
        $"kraftsharp.remote.storage.url={storeUrl}",
    ];

    private string Configure(int id, string[] lines)
    {
        string file = Path.Combine(_folder, $"{id}.properties");
        int port = portBase + (2 * id);
        IEnumerable<string> voters = Ids.Select(voter => $"{voter}@127.0.0.1:{portBase + (2 * voter) + 1}");
        File.WriteAllText(file, string.Create(CultureInfo.InvariantCulture, $"""
            process.roles=broker,controller
            node.id={id}
            controller.quorum.voters={string.Join(',', voters)}
            listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{port + 1}
            controller.listener.names=CONTROLLER
            log.dirs={_folder}/{id}
            min.insync.replicas=2
            auto.leader.rebalance.enable=false
            log.cleaner.dedupe.buffer.size=2097152
            remote.log.storage.system.enable=true
            remote.log.manager.task.interval.ms=500
            log.retention.check.interval.ms=500
            log.initial.task.delay.ms=500
            log.segment.delete.delay.ms=100
            {string.Join('\n', lines)}
            """));
        return file;
    }
}
