using System.Collections.Concurrent;
using System.Net;
using System.Text;
using DotNext.Buffers;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace KRaftSharp.Benchmarks.Quorum;

/// <summary>A voter of the unmodified DotNext.Net.Cluster, with its TCP transport and its write-ahead log.</summary>
internal sealed class DotNextVoter : IVoter
{
    private const int RecordBytes = 200;

    private readonly NameSet _state;
    private readonly RaftCluster.TcpConfiguration _configuration;
    private readonly string _logDirectory;
    private WriteAheadLog _log = null!;
    private RaftCluster _node = null!;

    public DotNextVoter(int id, int[] ports, string directory)
    {
        IPEndPoint[] endpoints = [.. ports.Select(port => new IPEndPoint(IPAddress.Loopback, port))];
        _state = new NameSet(new DirectoryInfo(Path.Combine(directory, "snapshots")));
        _logDirectory = Path.Combine(directory, "log");

        // The timeouts are Kafka's defaults, which our voter has too.
        _configuration = new RaftCluster.TcpConfiguration(endpoints[id])
        {
            LowerElectionTimeout = 1000,
            UpperElectionTimeout = 2000,
            RequestTimeout = TimeSpan.FromSeconds(2),
            ColdStart = false,
            ConfigurationStorage = new Members(endpoints),
        };
    }

    public bool IsLeader => _node.Leader is { IsRemote: false };

    public async Task StartAsync()
    {
        await _state.RestoreAsync();
        _log = new WriteAheadLog(new WriteAheadLog.Options { Location = _logDirectory }, _state);
        await _log.InitializeAsync();
        _node = new RaftCluster(_configuration) { AuditTrail = _log };
        await _node.StartAsync(default);
    }

    public Task CommitAsync(string name)
    {
        ValueTask committed = _node.ReplicateAsync(Encoding.ASCII.GetBytes(name.PadRight(RecordBytes)), null, default);
        return committed.AsTask();
    }

    public bool HasApplied(string name) => _state.Contains(name);

    public async ValueTask DisposeAsync()
    {
        await _node.StopAsync(default);
        await _node.DisposeAsync();
        await _log.DisposeAsync();
        await _state.DisposeAsync();
    }

    private sealed class NameSet(DirectoryInfo snapshots) : SimpleStateMachine(snapshots)
    {
        private readonly ConcurrentDictionary<string, bool> _names = new();

        public bool Contains(string name) => _names.ContainsKey(name);

        protected override ValueTask<bool> ApplyAsync(LogEntry entry, CancellationToken token)
        {
            string name = entry.TryGetPayload(out var payload) ? Encoding.ASCII.GetString(payload).TrimEnd() : "";
            _names.TryAdd(name, true);
            return new(name == IVoter.SnapshotRequest);
        }

        protected override ValueTask PersistAsync(IAsyncBinaryWriter writer, CancellationToken token) =>
            writer.WriteAsync(Encoding.ASCII.GetBytes(string.Join('\n', _names.Keys)), null, token);

        protected override async ValueTask RestoreAsync(FileInfo snapshotFile, CancellationToken token)
        {
            foreach (string name in await File.ReadAllLinesAsync(snapshotFile.FullName, token))
            {
                _names.TryAdd(name, true);
            }
        }
    }

    private sealed class Members : InMemoryClusterConfigurationStorage<EndPoint>
    {
        public Members(IEnumerable<IPEndPoint> endpoints)
        {
            var builder = CreateInitialConfigurationBuilder();
            foreach (IPEndPoint endpoint in endpoints)
            {
                builder.Add(endpoint);
            }

            builder.Build();
        }

        protected override void Encode(EndPoint address, ref BufferWriterSlim<byte> output) =>
            output.Write(BitConverter.GetBytes(((IPEndPoint)address).Port));

        protected override EndPoint Decode(ref SequenceReader reader) =>
            new IPEndPoint(IPAddress.Loopback, reader.ReadLittleEndian<int>());
    }
}
