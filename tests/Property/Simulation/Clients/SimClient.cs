using System.Globalization;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Tests.Property.Simulation.Clock;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Network;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Clients;

/// <summary>A client machine that sends raw requests and waits in virtual time. It never crashes.</summary>
internal sealed class SimClient
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(3);
    private readonly SimTransport _transport;
    private readonly Dictionary<(int NodeId, string Purpose), IRpcChannel> _channels = [];
    private readonly int _port;

    public SimClient(SimWorld world, int id, int brokerPort)
    {
        World = world;
        Id = id;
        _port = brokerPort;
        Context = new SimContext(world.Scheduler, string.Create(CultureInfo.InvariantCulture, $"client {id}"), id);
        SimHost host = world.Network.Host(id);
        host.Life = Context;
        Time = new SimTimeProvider(world.Scheduler, Context, TimeSpan.Zero, 0);
        _transport = new SimTransport(world.Network, host, Context, Time);
        Rng = world.Rng.Fork();
    }

    public SimWorld World { get; }

    public int Id { get; }

    public SimContext Context { get; }

    public Prng Rng { get; }

    public TimeProvider Time { get; }

    /// <summary>Sees each request before it is sent.</summary>
    public Action<IApiMessage>? Sending { get; set; }

    public void Start(Func<Task> body) =>
        World.Scheduler.Schedule(Context, TimeSpan.Zero, () => _ = Guard(body));

    /// <summary>Returns the response, or null if none arrived. The request may still have been executed.</summary>
    public Task<IApiMessage?> CallAsync(int nodeId, IApiMessage request, short version, string purpose = "client") =>
        CallAsync(nodeId, request, version, purpose, RequestTimeout);

    public Task<IApiMessage?> CallAsync(
        int nodeId, IApiMessage request, short version, string purpose, TimeSpan timeout)
    {
        if (!_channels.TryGetValue((nodeId, purpose), out IRpcChannel? channel))
        {
            channel = _transport.Open(new PeerEndpoint(nodeId, SimNetwork.NameOf(nodeId), _port), purpose);
            _channels.Add((nodeId, purpose), channel);
        }

        OnSend(SimNetwork.NameOf(nodeId), request);
        var result = new TaskCompletionSource<IApiMessage?>();
        channel.Send(request, version, timeout, reply =>
        {
            IApiMessage? response = reply.Status == RpcStatus.Ok ? reply.Response : null;
            reply.Dispose();
            result.SetResult(response);
        });
        return result.Task;
    }

    /// <summary>Lets a fault kill the group's coordinator before it receives the offsets of a transaction.</summary>
    public void OnSend(string host, IApiMessage request)
    {
        Sending?.Invoke(request);
        if (request.Key == ApiKey.TxnOffsetCommit && World.Network.Find(host) is { } coordinator)
        {
            World.Steps.Reached(CommitStep.OffsetsSent, coordinator.Id);
        }
    }

    /// <summary>Opens a dedicated connection to a broker.</summary>
    public IRpcChannel Open(string host, string purpose) =>
        _transport.Open(new PeerEndpoint(World.Network.Find(host)?.Id ?? -1, host, _port), purpose);

    public void Disconnect(int nodeId, string purpose) => _channels.GetValueOrDefault((nodeId, purpose))?.Disconnect();

    /// <summary>Drops all connections, as a crash does. Requests in flight can still be executed.</summary>
    public void Disconnect()
    {
        foreach (IRpcChannel channel in _channels.Values)
        {
            channel.Dispose();
        }

        _channels.Clear();
    }

    /// <summary>Adds a line to the timeline.</summary>
    public void Say(string what) => World.Say(Context.Name, what);

    public Task WaitAsync(int minMs, int maxMs)
    {
        var due = new TaskCompletionSource();
        World.Scheduler.Schedule(
            Context, TimeSpan.FromMilliseconds(Rng.Between(minMs, maxMs)), due.SetResult);
        return due.Task;
    }

    /// <summary>Picks a supported version, usually the newest.</summary>
    public short AnyVersion(IApiMessage request, short min)
    {
        short newest = ApiTable.Get(request.Key)!.HighestVersion;
        return Rng.Below(4) == 0 ? (short)Rng.Between(min, newest) : newest;
    }

    private async Task Guard(Func<Task> body)
    {
        try
        {
            await body();
        }
        catch (Exception error)
        {
            World.Violations.Add("no client fails", $"client {Id}: {error}");
        }
    }
}
