using System.Net;
using System.Net.Sockets;
using KRaftSharp.Broker.Handlers.Controller;
using KRaftSharp.Broker.Handlers.Discovery;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Admission;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Peers.Sockets;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Quotas;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Driver;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Benchmarks.Quorum;

/// <summary>A voter of our quorum, with the server's own sockets and disk.</summary>
internal sealed class OwnVoter : IVoter
{
    private const string Cluster = "AAAAAAAAAAAAAAAAAAAAAA";

    // The other fields of a TopicRecord fill it up to about 200 bytes.
    private const int NameBytes = 180;

    private readonly Lock _lock = new();
    private readonly CommitWaiter _waiter;
    private readonly RaftDriver _driver;
    private readonly int _port;
    private SocketListener _listener = null!;

    public OwnVoter(int id, int[] ports, string directory)
    {
        _port = ports[id];
        _waiter = new CommitWaiter(id);
        _driver = new RaftDriver(
            new RaftOptions
            {
                NodeId = id,
                DirectoryId = default,
                ClusterId = Cluster,
                Voters = VoterSet.FromEndpoints(
                    ports.Select((port, voter) => new PeerEndpoint(voter, "127.0.0.1", port))),
            },
            new DiskStorage(),
            directory,
            new SocketTransport($"raft-{id}", TimeProvider.System, NullLogger.Instance),
            TimeProvider.System,
            new Prng((ulong)id),
            NullLogger.Instance);
        _driver.Register(_waiter);
    }

    public bool IsLeader => _waiter.LeadsIn is not null;

    public Task StartAsync()
    {
        _listener = Listen(_driver, _port);
        return _driver.StartAsync();
    }

    public Task CommitAsync(string name)
    {
        VersionedRecord[] records = [new(new TopicRecord { Name = name.PadRight(NameBytes) }, 0)];
        lock (_lock)
        {
            return _waiter.LeadsIn is { } epoch && _driver.TryAppend(epoch, records) is { } offset
                ? _waiter.WaitFor(epoch, offset)
                : throw new InvalidOperationException("this voter does not lead");
        }
    }

    public bool HasApplied(string name) => _waiter.HasApplied(name);

    public async ValueTask DisposeAsync()
    {
        await _driver.ShutdownAsync();
        await _listener.DisposeAsync();
    }

    private static SocketListener Listen(RaftDriver driver, int port)
    {
        HandlerTable table = new(ListenerKind.Controller, static (_, handler) => handler);
        QuorumHandler handler = new(driver);
        foreach (ApiKey key in (ApiKey[])
            [ApiKey.Vote, ApiKey.BeginQuorumEpoch, ApiKey.EndQuorumEpoch, ApiKey.Fetch, ApiKey.FetchSnapshot])
        {
            table.Add(key, handler);
        }

        table.Add(ApiKey.ApiVersions, new ApiVersionsHandler(
            table, static () => MetadataImage.Empty, static () => 0, Cluster, driver.NodeId));
        ListenerLimits limits = new();
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
        socket.Listen(limits.Backlog);
        SocketListener listener = new(
            new NodeListener(
                "CONTROLLER", "127.0.0.1", port, ListenerKind.Controller,
                new RequestProcessor(table, TimeProvider.System, NullLogger.Instance), Task.CompletedTask),
            socket,
            new ListenerServices(
                limits, new RequestMemory(ListenerKind.Controller, TimeProvider.System),
                new ConnectionQuota(new ConnectionRates(QuotaWindows.Default, exempt: null), protectedListener: null),
                TimeProvider.System, NullLogger.Instance));
        listener.Start();
        return listener;
    }
}
