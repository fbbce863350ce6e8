using System.Net.Sockets;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Peers.Sockets;

/// <summary>Opens and closes a TCP connection. It sends nothing, so it works for every security protocol.</summary>
internal static class PortProbe
{
    public static async Task RunAsync(
        PeerEndpoint target, TimeSpan timeout, TimeProvider time, Action<RpcStatus> completion)
    {
        RpcStatus status = RpcStatus.Ok;
        try
        {
            using CancellationTokenSource limit = new(timeout, time);
            using Socket socket = await new Dialer(target.Host, target.Port) { IsProbe = true }.DialAsync(limit.Token);
        }
        catch (SocketException error)
        {
            status = error.SocketErrorCode == SocketError.ConnectionRefused
                ? RpcStatus.Refused
                : RpcStatus.Disconnected;
        }
        catch (OperationCanceledException)
        {
            status = RpcStatus.TimedOut;
        }

        completion(status);
    }
}
