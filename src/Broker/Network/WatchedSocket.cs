using System.Net.Sockets;

namespace KRaftSharp.Broker.Network;

/// <summary>Receives when a socket thread or the <see cref="SocketWatch"/> reports data, whichever is first.</summary>
internal sealed class WatchedSocket(Socket socket, Func<Socket, ValueTask<int>> waitForData)
{
    private TaskCompletionSource? _receiver;
    private bool _isWaitingForData;

    /// <summary>Returns 0 when the peer has closed its side. One call at a time.</summary>
    public async ValueTask<int> ReceiveAsync(Memory<byte> buffer)
    {
        while (true)
        {
            int received = socket.Receive(buffer.Span, SocketFlags.None, out SocketError error);
            if (error != SocketError.WouldBlock)
            {
                return error == SocketError.Success ? received : throw new SocketException((int)error);
            }

            TaskCompletionSource receiver = new();
            Volatile.Write(ref _receiver, receiver);
            if (!Interlocked.Exchange(ref _isWaitingForData, true))
            {
                _ = WaitForDataAsync();
            }

            await receiver.Task;
        }
    }

    /// <summary>Continues a waiting receive in the pool if there is data. Returns false once the socket is closed.
    /// </summary>
    public bool Check()
    {
        try
        {
            if (socket.Poll(0, SelectMode.SelectRead))
            {
                NodeScheduler.RunInPool(Wake);
            }

            return true;
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            NodeScheduler.RunInPool(Wake);
            return false;
        }
    }

    private async Task WaitForDataAsync()
    {
        try
        {
            await waitForData(socket);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The next receive fails too, or returns the end of the input.
        }

        Interlocked.Exchange(ref _isWaitingForData, false);
        Wake();
    }

    private void Wake() => Interlocked.Exchange(ref _receiver, null)?.SetResult();
}
