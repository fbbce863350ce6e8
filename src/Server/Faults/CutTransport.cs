using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Server.Faults;

/// <summary>A node's connections to other nodes, which a network partition can cut.</summary>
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

        // A lost message is detected only by its timeout. But TCP repeats it, so the end of a cut shows soon.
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
