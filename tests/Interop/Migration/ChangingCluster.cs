using Confluent.Kafka;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Migration;

/// <summary>Three brokers that can change their program and their config at each start, and keep their files.</summary>
/// <param name="evidence">The directory in artifacts that gets the server logs and the transaction logs.</param>
internal sealed class ChangingCluster(string evidence) : LocalNodes
{
    public const string Ours = "KRaftSharp";

    /// <summary>The newest version of Apache Kafka.</summary>
    public const string Newest = "4.4";

    /// <summary>The dedicated controller that a migration from ZooKeeper needs.</summary>
    public const int Controller = 4;

    private const int ZooKeeper = 0;

    private readonly Dictionary<int, NodeProcess> _nodes = [];

    public static int[] Brokers => [1, 2, 3];

    public string Evidence => evidence;

    public string ClusterId { get; set; } = new KRaftSharp.Protocol.Uuid(1, Random.Shared.NextInt64()).ToString();

    /// <inheritdoc cref="NodeProcess.NativeBinary"/>
    public string? NativeBinary { get; init; }

    public string ZooKeeperKeys => $"""
        zookeeper.connect=127.0.0.1:{SparePort}
        zookeeper.connection.timeout.ms=60000
        zookeeper.session.timeout.ms=18000

        """;

    /// <summary>The keys with which a node finds <see cref="Controller"/>.</summary>
    public string QuorumKeys => $"""
        controller.quorum.voters={Controller}@{ControllerAddressOf(1)}
        controller.listener.names=CONTROLLER

        """;

    public string ControllerKeys =>
        $"{QuorumKeys}process.roles=controller\nlisteners=CONTROLLER://{ControllerAddressOf(1)}\n";

    public string ConfigOf(int id) => PathOf($"{id}.properties");

    public string OutputOf(int id) => string.Join('\n', _nodes[id].Output);

    public Task StartWithKRaftAsync(string program) => StartWithKRaftAsync(_ => program, _ => "");

    public Task StartWithKRaftAsync(
        Func<int, string> programOf, Func<int, string> keysOf) => StartBrokersAsync(programOf, id => $"""
        process.roles=broker,controller
        controller.quorum.voters={string.Join(',', Brokers.Select(one => $"{one}@{ControllerAddressOf(one)}"))}
        controller.listener.names=CONTROLLER
        listeners=PLAINTEXT://{AddressOf(id)},CONTROLLER://{ControllerAddressOf(id)}
        {keysOf(id)}
        """);

    public async Task StartWithZooKeeperAsync(string version, string keys = "")
    {
        await File.WriteAllTextAsync(ConfigOf(ZooKeeper), $"""
            dataDir={PathOf("zookeeper")}
            clientPortAddress=127.0.0.1
            clientPort={SparePort}
            admin.enableServer=false
            """);
        _nodes[ZooKeeper] = new NodeProcess(ConfigOf(ZooKeeper), PathOf("zookeeper"), clusterId: null)
        {
            KafkaJars = await JarsOfAsync("3.9"),
            KafkaClass = "org.apache.zookeeper.server.ZooKeeperServerMain",
            ReadyLine = "binding to port",
        };
        await _nodes[ZooKeeper].StartAsync();
        await StartBrokersAsync(_ => version, _ => ZooKeeperKeys + keys);
    }

    /// <summary>Restarts one broker after the other, each when the one before it has caught up.</summary>
    public async Task RollAsync(string program, string? keys = null, Func<Task>? afterEach = null)
    {
        foreach (int id in Brokers)
        {
            await RunAsync(id, program, keys);
            await WaitForReplicasAsync();
            await (afterEach?.Invoke() ?? Task.CompletedTask);
        }
    }

    /// <summary>Stops the node if it runs, and starts it.</summary>
    /// <param name="program">A version of Apache Kafka, or <see cref="Ours"/>.</param>
    /// <param name="keys">Null to keep the node's config.</param>
    public async Task RunAsync(int id, string program, string? keys = null)
    {
        await (_nodes.GetValueOrDefault(id)?.StopAsync() ?? Task.CompletedTask);
        await SaveOutputAsync(id);
        await (await PrepareAsync(id, program, keys)).StartAsync();
    }

    /// <summary>Adds a line to story.txt, with a time that can be compared with the logs.</summary>
    public Task TellAsync(string what) =>
        File.AppendAllLinesAsync(EvidenceFile("story.txt"), [$"{DateTime.Now:yyyy-MM-dd HH:mm:ss.fff} {what}"]);

    public Task SignalAsync(int id, string signal) => _nodes[id].SignalAsync(signal);

    /// <summary>Kills or stops a node, and starts the same program again after a while.</summary>
    public async Task RestartAsync(int id, bool kills, TimeSpan downtime)
    {
        await (kills ? _nodes[id].KillAsync() : _nodes[id].StopAsync());
        await SaveOutputAsync(id);
        await Task.Delay(downtime);
        await _nodes[id].StartAsync();
    }

    public async Task WaitForReplicasAsync()
    {
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = Bootstrap })
            .SetLogHandler((_, _) => { }).Build();
        Metadata? seen = null;
        await Wait.UntilAsync(
            async () =>
            {
                await Task.Delay(500);
                seen = admin.GetMetadata(Wait.Timeout);
                return seen.Brokers.Count == Count
                    && seen.Topics.SelectMany(topic => topic.Partitions).All(one => one.InSyncReplicas.Length == Count);
            },
            () => $"{seen}", "all replicas to be in sync");
    }

    protected override Task UpAsync() => Task.CompletedTask;

    protected override async Task DownAsync()
    {
        foreach ((int id, NodeProcess node) in _nodes)
        {
            await node.KillAsync();
            await SaveOutputAsync(id);
        }

        SaveTransactionLogs();
    }

    private static Task<string> JarsOfAsync(string version) =>
        Jars.ClassPathAsync($"kafka-{version}", version == Newest ? $"client-{Newest}" : "old-kafka", "libraries");

    private Task SaveOutputAsync(int id) =>
        File.AppendAllLinesAsync(EvidenceFile($"node-{id}.log"), _nodes.GetValueOrDefault(id)?.Output ?? []);

    /// <summary>Copies the segments of each replica, which show the epochs that each coordinator has written.</summary>
    private void SaveTransactionLogs()
    {
        string[] logs = Directory.GetDirectories(PathOf(), "__transaction_state-*", SearchOption.AllDirectories);
        foreach (string segment in logs.SelectMany(log => Directory.GetFiles(log, "*.log")))
        {
            File.Copy(segment, EvidenceFile(Path.GetRelativePath(PathOf(), segment)), overwrite: true);
        }
    }

    private string EvidenceFile(string name)
    {
        string path = Path.Combine(Repository.ArtifactOf(evidence), name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        return path;
    }

    private async Task StartBrokersAsync(Func<int, string> programOf, Func<int, string> keysOf)
    {
        foreach (int id in Brokers)
        {
            await PrepareAsync(id, programOf(id), keysOf(id));
        }

        await Task.WhenAll(Brokers.Select(id => _nodes[id].StartAsync()));
        await WaitForReplicasAsync();
    }

    private async Task<NodeProcess> PrepareAsync(int id, string program, string? keys)
    {
        bool usesKRaft = (keys ?? await File.ReadAllTextAsync(ConfigOf(id)))
            .Contains("process.roles", StringComparison.Ordinal);
        if (keys is not null)
        {
            // Of two lines with one key, the later one counts.
            await File.WriteAllTextAsync(ConfigOf(id), $"""
                {(usesKRaft ? "node.id" : "broker.id")}={id}
                log.dirs={PathOf($"{id}")}
                listeners=PLAINTEXT://{AddressOf(id)}
                listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
                inter.broker.listener.name=PLAINTEXT
                default.replication.factor=3
                min.insync.replicas=2
                offsets.topic.num.partitions=2
                transaction.state.log.num.partitions=2
                group.initial.rebalance.delay.ms=0
                log.cleaner.dedupe.buffer.size=2000000
                log.cleaner.backoff.ms=1000
                {keys}
                """);
        }

        return _nodes[id] = new NodeProcess(ConfigOf(id), PathOf($"{id}"), usesKRaft ? ClusterId : null)
        {
            KafkaJars = program == Ours ? null : await JarsOfAsync(program),
            NativeBinary = NativeBinary,
            ReadyLine = usesKRaft ? NodeProcess.KRaftReadyLine : $"[KafkaServer id={id}] started",
        };
    }
}
