using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Server.Faults;

/// <summary>Wraps a node's connections to other nodes, so that a test can inject a network partition (a cut). A request
/// to a node that is cut off gets no response, and times out.</summary>
internal sealed class CutTransport(ITransport inner, Func<PeerEndpoint, bool> isCut, TimeProvider time) : ITransport
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    public IRpcChannel Open(PeerEndpoint target, string purpose) =>
        new Channel(inner.Open(target, purpose), isCut, time);

    public void Probe(PeerEndpoint target, TimeSpan timeout, Action<RpcStatus> completion) =>
        inner.Probe(target, timeout, status => completion(isCut(target) ? RpcStatus.TimedOut : status));

    private sealed class Channel(IRpcChannel inner, Func<PeerEndpoint, bool> isCut, TimeProvider time) : IRpcChannel
    {
        public PeerEndpoint Target => inner.Target;

        public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion)
        {
            if (isCut(Target))
            {
                TimeOut(timeout, completion);
                return;
            }

            inner.Send(request, maxVersion, timeout, response =>
            {
                if (!isCut(Target))
                {
                    completion(response);
                    return;
                }

                response.Dispose();
                TimeOut(timeout, completion);
            });
        }

        public void Disconnect() => inner.Disconnect();

        public void Dispose() => inner.Dispose();

        // A real network loses a message silently, so the call fails only at its timeout. But TCP repeats the message,
        // and the peer is reached soon after the cut ends. So the call fails early then, and its sender retries.
        private void TimeOut(TimeSpan after, Action<RpcResult> completion)
        {
            long begun = time.GetTimestamp();
            ITimer? timer = null;
            timer = time.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            Arm(after);

            void Arm(TimeSpan left) =>
                timer!.Change(left < CheckInterval ? left : CheckInterval, Timeout.InfiniteTimeSpan);

            void Check()
            {
                if (after - time.GetElapsedTime(begun) is { Ticks: > 0 } left && isCut(Target))
                {
                    Arm(left);
                    return;
                }

                timer!.Dispose();
                completion(new RpcResult(RpcStatus.TimedOut, null, -1, null));
            }
        }
    }
}
