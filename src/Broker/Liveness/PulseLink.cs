using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Liveness;

/// <summary>The connection on which pulses are sent to one voter. Belongs to the detector's strand.</summary>
/// <param name="ended">Receives the voter's id and its response, or null after a failure.</param>
internal sealed class PulseLink(IRpcChannel channel, Strand strand, TimeProvider time, Action<int, Pulse?> ended)
    : IDisposable
{
    private const int RetryTicks = 4;
    private const int UnsupportedTicks = 240;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private int _inFlight;
    private int _skippedTicks;
    private bool _isEstablished;

    public PeerEndpoint Target => channel.Target;

    /// <summary>The time of the last response, or null if the voter is not known to take pulses.</summary>
    public long? RespondedAtMs { get; private set; }

    /// <summary>Ends the backoff, because the voter has sent a pulse itself.</summary>
    public void Resume() => _skippedTicks = 0;

    /// <summary>Sends a pulse. It does not wait for earlier responses: the thread that reads them may be blocked.
    /// </summary>
    public void OnTick(BeginQuorumEpochRequest request)
    {
        if (_skippedTicks > 0)
        {
            _skippedTicks--;
        }
        else
        {
            Send(request);
        }
    }

    /// <summary>Sends a pulse, unless the link is backing off or still connecting.</summary>
    public void Send(BeginQuorumEpochRequest request)
    {
        if (_skippedTicks == 0 && (_isEstablished || _inFlight == 0))
        {
            _inFlight++;
            channel.Send(request, Pulse.Version, RequestTimeout, result => strand.Post(() => OnResult(result)));
        }
    }

    public void Dispose() => channel.Dispose();

    private void OnResult(RpcResult result)
    {
        using (result)
        {
            _inFlight--;
            var response = result.Response as BeginQuorumEpochResponse;
            if (Pulse.Read(response?.UnknownTags) is { } pulse)
            {
                _isEstablished = true;
                RespondedAtMs = time.MonotonicMs();
                ended(Target.NodeId, pulse);
                return;
            }

            bool isUnsupported = result.Status == RpcStatus.UnsupportedVersion
                || response?.ErrorCode is ErrorCode.InvalidRequest or ErrorCode.InconsistentClusterId;
            int retryTicks = _isEstablished ? 0 : RetryTicks;
            _skippedTicks = isUnsupported ? UnsupportedTicks : retryTicks;
            _isEstablished &= _inFlight > 0;
            RespondedAtMs = isUnsupported ? null : RespondedAtMs;
            ended(Target.NodeId, null);
        }
    }
}
