using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Coordination;

/// <summary>Tracks the pending responses of a shard, and chooses the thread that delivers them. Strand-owned.</summary>
/// <remarks>The thread that delivers a response also encodes and sends it, which costs more than the operation did.
/// When one round of replication commits the offsets of 60 members, the shard would stand still for 60 sends. So
/// responses that complete together are delivered on other threads.</remarks>
internal sealed class ShardResponses
{
    private const int ResponsesPerThread = 16;

    private readonly HashSet<IDeferredResponse> _pending = [];
    private readonly List<IDeferredResponse> _round = [];
    private readonly Action<IDeferredResponse> _onCompleted;
    private readonly Action<Action>? _elsewhere;
    private bool _isCollecting;

    /// <param name="elsewhere">Runs work on another thread. If null, each response is delivered at once.</param>
    public ShardResponses(Action<Action>? elsewhere)
    {
        _elsewhere = elsewhere;
        _onCompleted = OnCompleted;
    }

    public int Count => _pending.Count;

    public void Track(IDeferredResponse? response)
    {
        if (response is not null && _pending.Add(response))
        {
            response.OnCompleted(_onCompleted);
        }
    }

    /// <summary>Collects the responses that complete until <see cref="EndRound"/>.</summary>
    public void BeginRound() => _isCollecting = _elsewhere is not null;

    /// <summary>Delivers the collected responses on other threads. A single response is delivered on this thread,
    /// because it is not worth waking another.</summary>
    public void EndRound()
    {
        _isCollecting = false;
        if (_round is [var only])
        {
            only.Deliver();
        }
        else
        {
            for (int first = 0; first < _round.Count; first += ResponsesPerThread)
            {
                var some = _round.GetRange(first, Math.Min(ResponsesPerThread, _round.Count - first));
                _elsewhere!(() => some.ForEach(static response => response.Deliver()));
            }
        }

        _round.Clear();
    }

    public void FailAll(ErrorCode error)
    {
        foreach (IDeferredResponse response in _pending.ToArray())
        {
            response.Fail(error);
        }
    }

    private void OnCompleted(IDeferredResponse response)
    {
        _pending.Remove(response);
        if (_isCollecting)
        {
            _round.Add(response);
        }
        else
        {
            response.Deliver();
        }
    }
}
