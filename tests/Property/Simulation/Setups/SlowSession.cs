using KRaftSharp.Broker.Peers.Sockets;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Tests.Property.Simulation.Network;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Setups;

/// <summary>A simulated connection that begins with a slow name lookup, and is ready after ApiVersions.</summary>
internal sealed class SlowSession(SimProcess process, PeerSocketChannel channel, SetupProgress setup, int delayMs)
    : IChannelSession, ISimClientEnd
{
    private SimConnection? _connection;
    private bool _isReady;
    private bool _isClosed;

    public bool IsWritable { get; set; }

    public bool IsExpiring => false;

    private SimNetwork Network => process.Transport.Network;

    public Task RunAsync()
    {
        Network.Scheduler.Schedule(process.Context, TimeSpan.FromMilliseconds(delayMs), Connect);
        return Task.CompletedTask;
    }

    public bool TryAdd(OutgoingCall call)
    {
        using EncodedFrame frame = call.TakeFrame();
        _connection!.Send(SimFrames.WithoutLength(frame));
        return true;
    }

    public Task FlushAsync() => Task.CompletedTask;

    public void Receive(byte[] frame)
    {
        if (_isReady)
        {
            channel.OnFrame(this, frame, Stream.Null);
            return;
        }

        _isReady = true;
        channel.OnWritable(this, isNew: true);
    }

    public void Closed(bool refused) =>
        channel.OnBroken(this, refused ? RpcStatus.Refused : RpcStatus.Disconnected, refused ? "refused" : "closed");

    public void Dispose()
    {
        _isClosed = true;
        _connection?.CloseByClient();
    }

    private void Connect()
    {
        if (!_isClosed)
        {
            setup.Enter(SetupStep.Connect);
            _connection = new SimConnection(
                Network, process.Host, Network.Find(channel.Target.Host)!, channel.Target.Port, this);
            _connection.Send(SimFrames.EncodeRequest(new ApiVersionsRequest(), 0, 0, "setup"));
        }
    }
}
