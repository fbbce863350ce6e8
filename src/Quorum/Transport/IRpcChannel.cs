using KRaftSharp.Protocol;

namespace KRaftSharp.Quorum.Transport;

/// <summary>A connection to one node. Requests are pipelined, and responses arrive in order.</summary>
public interface IRpcChannel : IDisposable
{
    PeerEndpoint Target { get; }

    /// <summary>
    /// Sends a request at the highest common version up to <paramref name="maxVersion"/>, and encodes it before
    /// returning. <paramref name="completion"/> runs exactly once, on any thread but never inside this call, even after
    /// <see cref="IDisposable.Dispose"/>. It must dispose the result.
    /// </summary>
    void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion);

    /// <summary>Awaitable form of <see cref="Send"/>. The caller continues on another thread than the socket's.
    /// </summary>
    Task<RpcResult> SendAsync(IApiMessage request, short maxVersion, TimeSpan timeout)
    {
        TaskCompletionSource<RpcResult> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Send(request, maxVersion, timeout, done.SetResult);
        return done.Task;
    }

    /// <summary>Closes the connection. Requests in flight fail with <see cref="RpcStatus.Disconnected"/>.</summary>
    void Disconnect();
}
