using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Liveness;

/// <summary>The connection on which this node sends its pulses to one voter. Belongs to the strand of the
/// <see cref="SilenceDetector"/>.</summary>
/// <remarks>Between two voters, one exchange carries the pulses of both, because a response is a pulse too. So the link
/// of the voter with the higher id may rest, which means that it skips most of its own pulses.</remarks>
/// <param name="ended">Receives the voter's id and its response, or null after a failure.</param>
internal sealed class PulseLink(IRpcChannel channel, Strand strand, TimeProvider time, Action<int, Pulse?> ended)
    : IDisposable
{
    private const int RetryTicks = 4;
    private const int UnsupportedTicks = 240;

    // A resting link still sends one pulse in each timeout. That keeps its connection open, so that the voter sees it
    // close when this process ends.
    private const int MaxRestTicks = SilenceTimeout.TicksPerTimeout;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private int _inFlight;
    private int _skippedTicks;
    private int _restedTicks;
    private bool _isEstablished;
    private bool _wasHeardInTick;
    private (long ConnectionId, long AtMs)? _lastOwnResponse;

    public PeerEndpoint Target => channel.Target;

    /// <summary>The last time at which the voter has heard this node, or null if it is not known to take pulses.
    /// </summary>
    public long? ContactMs { get; private set; }

    /// <summary>True if the response to the last pulse has arrived.</summary>
    public bool HasResponse => _isEstablished && _inFlight == 0;

    /// <summary>Ends the backoff, because the voter has sent a pulse itself.</summary>
    public void Resume() => _skippedTicks = 0;

    /// <summary>Notes that this node responds to a pulse of the voter.</summary>
    /// <param name="hasLastResponse">True if the pulse confirms that this node's previous response has arrived. Only
    /// that shows that the voter hears this node: pulses still arrive for a while when the other direction is
    /// cut.</param>
    public void OnRequest(long connectionId, bool hasLastResponse)
    {
        if (hasLastResponse && _lastOwnResponse is { } last && last.ConnectionId == connectionId)
        {
            ContactMs = Math.Max(ContactMs ?? last.AtMs, last.AtMs);
            _wasHeardInTick = true;
        }

        _lastOwnResponse = (connectionId, time.MonotonicMs());
    }

    /// <summary>Sends this tick's pulse, unless the link rests or is backing off. It does not wait for the responses to
    /// earlier pulses, because the thread that reads them may be blocked.</summary>
    /// <param name="mayRest">True to skip the pulse if the voter has confirmed in this tick that it gets this node's
    /// responses.</param>
    public void OnTick(Func<BeginQuorumEpochRequest> request, bool mayRest)
    {
        _restedTicks = mayRest && _wasHeardInTick && HasResponse ? (_restedTicks + 1) % MaxRestTicks : 0;
        _wasHeardInTick = false;
        if (_skippedTicks > 0)
        {
            _skippedTicks--;
        }
        else if (_restedTicks == 0)
        {
            Send(request());
        }
    }

    /// <summary>Sends a pulse, unless the link is backing off or still connecting.</summary>
    public void Send(BeginQuorumEpochRequest request)
    {
        if (_skippedTicks == 0 && (_isEstablished || _inFlight == 0))
        {
            SendNow(request);
        }
    }

    /// <param name="done">Called after the response or a failure.</param>
    public void SendNow(BeginQuorumEpochRequest request, Action? done = null)
    {
        _inFlight++;
        channel.Send(request, Pulse.Version, RequestTimeout, result => strand.Post(() =>
        {
            OnResult(result);
            done?.Invoke();
        }));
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
                ContactMs = time.MonotonicMs();
                ended(Target.NodeId, pulse);
                return;
            }

            bool isUnsupported = result.Status == RpcStatus.UnsupportedVersion
                || response?.ErrorCode is ErrorCode.InvalidRequest or ErrorCode.InconsistentClusterId;
            int retryTicks = _isEstablished ? 0 : RetryTicks;
            _skippedTicks = isUnsupported ? UnsupportedTicks : retryTicks;
            _isEstablished &= _inFlight > 0;
            ContactMs = isUnsupported ? null : ContactMs;
            ended(Target.NodeId, null);
        }
    }
}
