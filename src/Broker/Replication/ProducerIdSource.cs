using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Replication;

/// <summary>Allocates producer ids from blocks that the controller reserves for this broker (KIP-730).</summary>
/// <remarks>The controller grants blocks of 1,000 ids, so most producers get their id without a call to it. When nine
/// tenths of a block are used, the source asks for a spare block. No id is given out twice: a restarted broker asks for
/// a new block, and the rest of its old one stays unused.</remarks>
public sealed class ProducerIdSource(ReplicaManager replicas)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(20);

    private readonly Strand _strand = new();
    private readonly Queue<TaskCompletionSource<long?>> _waiting = new();
    private long _next;
    private long _end;
    private long _spareStart;
    private long _spareEnd;
    private long _refillAt;
    private bool _isRequestPending;

    /// <summary>Returns a new id, or null if the controller provides no block in time. Thread-safe.</summary>
    public Task<long?> NextAsync()
    {
        var waiter = new TaskCompletionSource<long?>();
        _strand.Post(() =>
        {
            _waiting.Enqueue(waiter);
            Serve();
        });
        return waiter.Task;
    }

    private void Serve()
    {
        while (_waiting.Count > 0 && HasId())
        {
            _waiting.Dequeue().SetResult(_next++);
        }

        bool isShort = _spareStart == _spareEnd && (_next >= _refillAt || _waiting.Count > 0);
        if (isShort && !_isRequestPending)
        {
            _isRequestPending = true;
            var request = new AllocateProducerIdsRequest
            {
                BrokerId = replicas.Options.BrokerId,
                BrokerEpoch = replicas.BrokerEpoch,
            };
            replicas.Controller(request, 0, s_timeout, response => _strand.Post(() => OnResponse(response)));
        }
    }

    private bool HasId()
    {
        if (_next == _end)
        {
            (_next, _end) = (_spareStart, _spareEnd);
            _spareStart = _spareEnd = 0;
            _refillAt = _next + ((_end - _next) * 9 / 10);
        }

        return _next < _end;
    }

    private void OnResponse(RpcResult response)
    {
        using (response)
        {
            _isRequestPending = false;
            ErrorCode? error = (response.Response as AllocateProducerIdsResponse)?.ErrorCode;
            replicas.Conditions.ReportControllerRequest("allocation of producer ids", (Enum?)error ?? response.Status);
            if (response.Response
                is AllocateProducerIdsResponse { ErrorCode: ErrorCode.None, ProducerIdLen: > 0 } block)
            {
                _spareStart = block.ProducerIdStart;
                _spareEnd = block.ProducerIdStart + block.ProducerIdLen;
                Serve();
                return;
            }

            while (_waiting.TryDequeue(out TaskCompletionSource<long?>? waiter))
            {
                waiter.SetResult(null);
            }
        }
    }
}
