using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Formats.Tar;
using System.IO.Compression;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using KRaftSharp.Broker.Config;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Disks;

/// <summary>An unpacked archive of the folder Stored, and the nodes that run on it in this process.</summary>
/// <remarks>The nodes' clocks are ten years ahead, so data that would expire as it ages fails a test today.</remarks>
internal sealed partial class StoredCluster : IAsyncDisposable
{
    public static readonly string Archives = Path.Combine(AppContext.BaseDirectory, "Disks", "Stored");

    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(2);

    private readonly string _directory = Directory.CreateTempSubdirectory("kraftsharp-test-").FullName;
    private readonly List<KafkaServer> _servers = [];
    private readonly ConcurrentBag<int> _ports = [];
    private readonly ConcurrentQueue<Exception> _faults = [];

    // It is bound and does not listen, so it refuses every connection.
    private readonly Socket _closed = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    /// <param name="archive">A release and a part, such as 0.9-node.</param>
    public StoredCluster(string archive)
    {
        _closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using GZipStream tar = new(File.OpenRead($"{Archives}/{archive}.tar.gz"), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(tar, _directory, overwriteFiles: false);
    }

    public string PathOf(string name) => Path.Combine(_directory, name);

    /// <summary>Returns a free port of 127.0.0.1, to which the nodes may connect.</summary>
    public int NewPort()
    {
        int port = TestServer.FreePort();
        _ports.Add(port);
        return port;
    }

    /// <summary>Creates a node on a folder of the archive. It is the only voter, unless a setting lists others.
    /// </summary>
    public KafkaServer Create(string folder, int port, params (string Key, string Value)[] settings)
    {
        Dictionary<string, string> properties = new()
        {
            ["listeners"] = $"PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{NewPort()}",
            ["kraftsharp.admin.listeners"] = "",
            ["schema.registry.listeners"] = "",
            ["controlled.shutdown.enable"] = "false",
            ["log.retention.ms"] = "-1",
            ["offsets.retention.check.interval.ms"] = $"{int.MaxValue}",
            ["transaction.remove.expired.transaction.cleanup.interval.ms"] = $"{int.MaxValue}",
        };
        foreach ((string key, string value) in settings)
        {
            properties[key] = value;
        }

        ServerDefaults.AddTo(properties, PathOf(folder));
        ServerServices services = ServerServices.None with
        {
            Time = new LaterClock(),
            Transport = inner => new OwnPorts(inner, this),
        };
        KafkaServer server =
            new(NodeConfig.Parse(properties), NullLoggerFactory.Instance, _faults.Enqueue, null, services);
        _servers.Add(server);
        return server;
    }

    /// <summary>Starts a node that is its own quorum, and returns its address.</summary>
    public async Task<string> StartAsync(string folder, int port, params (string Key, string Value)[] settings)
    {
        await Create(folder, port, settings).StartAsync().WaitAsync(WaitLimit);
        return $"127.0.0.1:{port}";
    }

    /// <summary>Puts the URL of the unpacked store into a node's files, which have a placeholder, and returns it.
    /// </summary>
    public string AttachStore(string folder, string store)
    {
        string url = new Uri(PathOf(store)).AbsoluteUri;
        foreach (string file in Directory.GetFiles(PathOf(folder), "kraftsharp-remote-*"))
        {
            File.WriteAllText(file, Placeholder().Replace(File.ReadAllText(file), _ => url));
        }

        return url;
    }

    /// <summary>Replaces the port of the source in a node's stored mirror.</summary>
    /// <remarks>'mirror alter' would come too late, because a mirror calls its source as soon as its node starts. Both
    /// ports have five digits, so only the checksum of the batch changes with them.</remarks>
    public void MoveMirrorSource(string folder, int port)
    {
        string file = Path.Combine(PathOf(folder), "__cluster_metadata-0", "00000000000000000000.log");
        byte[] log = Encoding.Latin1.GetBytes(Definition().Replace(File.ReadAllText(file, Encoding.Latin1), found =>
        {
            string definition = Encoding.Latin1.GetString(Convert.FromBase64String(found.Value));
            return Convert.ToBase64String(Encoding.Latin1.GetBytes(Port().Replace(definition, $"{port}")));
        }));
        const int LengthAt = 8, LengthEnd = 12, ChecksumAt = 17, ChecksumEnd = 21;
        for (Span<byte> rest = log; !rest.IsEmpty;)
        {
            int end = LengthEnd + BinaryPrimitives.ReadInt32BigEndian(rest[LengthAt..]);
            BinaryPrimitives.WriteUInt32BigEndian(rest[ChecksumAt..], Crc32C.Compute(rest[ChecksumEnd..end]));
            rest = rest[end..];
        }

        File.WriteAllBytes(file, log);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_servers.Select(server => server.DisposeAsync().AsTask()));
        _closed.Dispose();
        Directory.Delete(_directory, recursive: true);
        Assert.Empty(_faults);
    }

    [GeneratedRegex("^STORE")]
    private static partial Regex Placeholder();

    // One byte with the length of the value follows the key. The value ends at the record's tagged fields.
    [GeneratedRegex(@"(?<=kraftsharp\.mirror\.state\.definition\.old.)[A-Za-z0-9+/=]+", RegexOptions.Singleline)]
    private static partial Regex Definition();

    [GeneratedRegex(@"(?<=127\.0\.0\.1:)\d{5}")]
    private static partial Regex Port();

    private sealed class LaterClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + TimeSpan.FromDays(3650);
    }

    /// <summary>The stored metadata has the addresses at which the brokers once ran, and another program may listen
    /// there now. So until a broker has registered again, a connection to it is refused.</summary>
    private sealed class OwnPorts(ITransport inner, StoredCluster cluster) : ITransport
    {
        public IRpcChannel Open(PeerEndpoint target, string purpose) => inner.Open(Own(target), purpose);

        public void Probe(PeerEndpoint target, TimeSpan timeout, Action<RpcStatus> completion) =>
            inner.Probe(Own(target), timeout, completion);

        private PeerEndpoint Own(PeerEndpoint target) => cluster._ports.Contains(target.Port)
            ? target
            : target with { Host = "127.0.0.1", Port = ((IPEndPoint)cluster._closed.LocalEndPoint!).Port };
    }
}
