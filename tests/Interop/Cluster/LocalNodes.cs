using System.Net;
using System.Net.Sockets;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Interop.Cluster;

/// <summary>A test fixture of nodes on this machine, with its own ports and folder.</summary>
public abstract class LocalNodes : IAsyncLifetime
{
    public const int Count = 3;

    /// <summary>A config line for nodes that share a busy machine. There a healthy node can get no CPU for a second,
    /// and would be fenced in the middle of a test.</summary>
    public const string Patience = "kraftsharp.silence.timeout.ms=8000\n";

    protected const int PortStep = 3;

    // Below the ports of KafkaTestCluster and the ephemeral range.
    private const int FirstPort = 12_000;
    private const int LastPort = 18_000;

    // Short sessions, so that a killed member is detected within seconds.
    private const string QuickGroups = """
        group.consumer.min.session.timeout.ms=6000
        group.consumer.session.timeout.ms=6000
        group.consumer.min.heartbeat.interval.ms=500
        group.consumer.heartbeat.interval.ms=500

        """;

    private readonly string _folder =
        Directory.CreateDirectory(Path.Combine(Path.GetTempPath(), $"kraftsharp-interop-{Guid.NewGuid():N}")).FullName;

    private readonly TcpListener _claim = ClaimPorts();
    private readonly HttpClient _http = new();
    private bool _isStarted;

    /// <summary>A reserved port for a test's own listener.</summary>
    public int SparePort => PortBase + 1;

    /// <summary>All nodes, separated by commas.</summary>
    public string Bootstrap => string.Join(',', Enumerable.Range(1, NodeCount).Select(AddressOf));

    public string AddressOf(int node) => ListenerOf(node, 0);

    /// <summary>The admin HTTP endpoint of a node.</summary>
    public string AdminAddressOf(int node) => ListenerOf(node, 2);

    /// <summary>Returns a path in the cluster's data folder.</summary>
    public string PathOf(params string[] parts) => Portable.Slashes(Path.Combine([_folder, .. parts]));

    public async ValueTask InitializeAsync()
    {
        _isStarted = true;
        await UpAsync();
    }

    public async ValueTask DisposeAsync()
    {
        // A test that skips itself is disposed of too.
        await (_isStarted ? DownAsync() : Task.CompletedTask);
        Directory.Delete(_folder, recursive: true);
        _claim.Dispose();
        _http.Dispose();
    }

    /// <summary>Runs the project's own tool against the cluster.</summary>
    public Task<string> ToolAsync(params string[] arguments) => BuiltTool.RunAsync(Bootstrap, arguments);

    /// <summary>Writes lines of a key, a tab and a value with the project's own tool.</summary>
    public Task ProduceAsync(string topic, IEnumerable<string> lines) =>
        BuiltTool.ProduceAsync(Bootstrap, topic, lines);

    /// <summary>Creates a topic with 6 partitions, 3 replicas and min.insync.replicas=2, and waits until all brokers
    /// know it.</summary>
    public async Task CreateTopicAsync(string name)
    {
        using IAdminClient admin = CreateAdmin();
        await admin.CreateTopicsAsync([new TopicSpecification
        {
            Name = name,
            NumPartitions = 6,
            ReplicationFactor = 3,
            Configs = new Dictionary<string, string> { ["min.insync.replicas"] = "2" },
        }]);
        for (int node = 1; node <= NodeCount; node++)
        {
            Uri topic = new($"http://{AdminAddressOf(node)}/v1/topics/{name}/partitions");
            await Wait.UntilAsync(async () =>
            {
                using HttpResponseMessage response = await _http.GetAsync(topic);
                return response.IsSuccessStatusCode;
            });
        }
    }

    /// <summary>Creates a librdkafka admin client.</summary>
    public IAdminClient CreateAdmin() =>
        new AdminClientBuilder(new AdminClientConfig { BootstrapServers = Bootstrap }).Build();

    protected virtual int NodeCount => Count;

    /// <summary>Lines of every node's server.properties, in which {id} is the node and {data} the folder.</summary>
    protected virtual string Configs => Patience + QuickGroups;

    protected int PortBase => ((IPEndPoint)_claim.LocalEndpoint).Port;

    protected string ControllerAddressOf(int node) => ListenerOf(node, 1);

    /// <summary>Starts the nodes, and waits until each of them is ready.</summary>
    protected abstract Task UpAsync();

    protected abstract Task DownAsync();

    private string ListenerOf(int node, int listener) => $"127.0.0.1:{PortBase + (node * PortStep) + listener}";

    /// <summary>Reserves a port range against concurrent clusters by listening on its base port. Node i uses base + 3i
    /// for clients, and the next two ports for the controller and the admin endpoint.</summary>
    private static TcpListener ClaimPorts()
    {
        const int ports = (Count + 1) * PortStep;
        for (int start = FirstPort; start < LastPort; start += ports)
        {
            if (Listen(start) is not { } claim)
            {
                continue;
            }

            if (Enumerable.Range(start + 1, ports - 1).All(IsFree))
            {
                return claim;
            }

            claim.Dispose();
        }

        throw new InvalidOperationException($"no {ports} ports in a row are free from {FirstPort} to {LastPort}");
    }

    private static bool IsFree(int port)
    {
        using TcpListener? listener = Listen(port);
        return listener is not null;
    }

    /// <summary>Returns null if the port is in use.</summary>
    private static TcpListener? Listen(int port)
    {
        TcpListener listener = new(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }
}
