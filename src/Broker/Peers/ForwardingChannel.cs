using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Peers;

/// <summary>The connection on which a broker forwards admin requests to the controller. Thread-safe.</summary>
/// <remarks>A broker that was fenced closes its connections, and repeats the requests in flight. But say it has only
/// paused, and has just forwarded a CreateTopics request. The repetition would tell the client that its new topic
/// already exists. So this connection closes only if no response shows within <see cref="Grace"/> that it works.
/// </remarks>
internal sealed class ForwardingChannel : IRpcChannel
{
    public const string Purpose = "forwarding";

    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    private readonly IRpcChannel _inner;
    private readonly ITimer _timer;
    private volatile bool _hasResponded;

    public ForwardingChannel(IRpcChannel inner, TimeProvider time)
    {
        _inner = inner;
        _timer = time.CreateTimer(_ => OnGraceEnded(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public PeerEndpoint Target => _inner.Target;

    public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion) =>
        _inner.Send(request, maxVersion, timeout, result =>
        {
            _hasResponded = true; // a failure has closed the connection, which serves as well
            completion(result);
        });

    public void Disconnect()
    {
        _hasResponded = false;
        _timer.Change(Grace, Timeout.InfiniteTimeSpan);
    }

    public void Dispose()
    {
        _timer.Dispose();
        _inner.Dispose();
    }

    private void OnGraceEnded()
    {
        if (!_hasResponded)
        {
            _inner.Disconnect();
        }
    }
}
