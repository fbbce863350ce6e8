using System.Collections.Concurrent;
using KRaftSharp.Client.Diagnostics;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Client.Producer.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Producer;

/// <summary>The loop that sends ready batches to their leaders and handles the responses.</summary>
/// <remarks>The loop owns all its state. Responses arrive through a queue and a signal.</remarks>
internal sealed class Sender
{
    private readonly ClusterClient _cluster;
    private readonly ProducerOptions _options;
    private readonly Accumulator _accumulator;
    private readonly ClientRuntime _runtime;
    private readonly BatchResultHandler _results;
    private readonly IdentitySource _identity;
    private readonly ConcurrentQueue<(ProduceFlight Flight, BrokerResponse Response)> _responses = new();
    private readonly Dictionary<int, int> _inFlight = [];
    private readonly Dictionary<int, List<PartitionQueue>> _ready = []; // by leader; empty between scans
    private readonly SendSchedule _schedule;
    private Task? _refresh;
    private long _refreshAtMs;
    private bool _wantsRefresh;
    private int _flights;
    private int _turn;
    private volatile bool _abandoning;

    public Sender(ClusterClient cluster, ProducerOptions options, Accumulator accumulator)
    {
        _cluster = cluster;
        _options = options;
        _accumulator = accumulator;
        _runtime = cluster.Runtime;
        _schedule = accumulator.Schedule;
        if (options.TransactionalId is not null)
        {
            Transactions = new TransactionFlow(cluster, options, new ProducerTransactionState(), Wake);
        }

        ProducerTransactionState? transaction = Transactions?.State;
        _identity = new IdentitySource(cluster, options, transaction, Wake);
        _results = new BatchResultHandler(cluster, options, accumulator, _identity, transaction);
    }

    /// <summary>Null without a <c>transactional.id</c>.</summary>
    public TransactionFlow? Transactions { get; }

    /// <summary>Stops the loop after all batches are complete, or abandons them.</summary>
    public void Close(bool abandon)
    {
        _abandoning |= abandon;
        _accumulator.Close();
        Wake();
    }

    public async Task RunAsync()
    {
        try
        {
            while (true)
            {
                HandleResponses();
                if (_abandoning)
                {
                    _results.FailAll(ErrorCode.NetworkException, "the producer was closed");
                }

                if (_accumulator.IsClosed && _flights == 0 && _accumulator.Queues.All(queue => queue.Count == 0))
                {
                    break;
                }

                SendReady(_runtime.NowMs);
                await _schedule.Signal.WaitAsync().NoContext();
                if (AsyncSignal.IsOnCallersThread && (!_schedule.Rounds.IsSerial || _accumulator.IsClosed))
                {
                    await Task.Yield(); // that caller may hold locks, so no code of another caller may run here
                }
            }
        }
        finally
        {
            _accumulator.Close();
            _results.FailOpen(ErrorCode.UnknownServerError, "the producer has stopped");
        }
    }

    private void Wake() => _schedule.Signal.Set();

    private void HandleResponses()
    {
        while (_responses.TryDequeue(out (ProduceFlight Flight, BrokerResponse Response) result))
        {
            using BrokerResponse response = result.Response;
            _flights--;
            _inFlight[result.Flight.NodeId]--;
            _wantsRefresh |= _results.Handle(result.Flight, response, _runtime.NowMs);
        }
    }

    private void SendReady(long nowMs)
    {
        long nextMs = long.MaxValue;
        List<PartitionQueue> queues = _schedule.BeginScan();
        _identity.BeginScan();
        _turn = queues.Count == 0 ? 0 : (_turn + 1) % queues.Count;
        for (int i = 0; i < queues.Count; i++)
        {
            PartitionQueue queue = queues[(i + _turn) % queues.Count];
            _results.ExpireWaiting(queue, nowMs);
            _results.EndBackoffIfMoved(queue, nowMs);
            if (!_schedule.Poll(queue, nowMs, ref nextMs) || !_identity.MaySend(queue, nowMs, ref nextMs))
            {
                continue;
            }

            if (_cluster.View.Find(queue.Partition) is { LeaderId: >= 0 } view
                && _cluster.View.Brokers.ContainsKey(view.LeaderId))
            {
                if (!_ready.TryGetValue(view.LeaderId, out List<PartitionQueue>? list))
                {
                    _ready.Add(view.LeaderId, list = []);
                }

                list.Add(queue);
            }
            else
            {
                _cluster.TrackTopic(queue.Partition.Topic);
                _cluster.Waits.NoteNoLeader(queue.Partition, _cluster.View);
                _wantsRefresh = true;
                nextMs = Math.Min(nextMs, nowMs + (long)_options.RetryBackoff.TotalMilliseconds);
            }
        }

        foreach ((int nodeId, List<PartitionQueue> list) in _ready)
        {
            SendTo(nodeId, list, nowMs, ref nextMs);
            list.Clear();
        }

        Transactions?.AddPendingPartitions();
        RefreshIfNeeded(nowMs, ref nextMs);
        bool hasBacklog = _schedule.EndScan(nowMs, nextMs) && _flights > 0;
        if (_accumulator.Memory.IsExhausted && !hasBacklog)
        {
            _accumulator.Memory.ReleaseWaiters();
        }
    }

    private void SendTo(int nodeId, List<PartitionQueue> queues, long nowMs, ref long nextMs)
    {
        while (queues.Count > 0 && _inFlight.GetValueOrDefault(nodeId) < _options.MaxInFlight)
        {
            ProduceFlight flight = new(nodeId, _options);
            int kept = 0;
            for (int i = 0; i < queues.Count; i++)
            {
                if (TryTake(queues[i], flight, nowMs) && _schedule.Poll(queues[i], nowMs, ref nextMs))
                {
                    queues[kept++] = queues[i];
                }
            }

            queues.RemoveRange(kept, queues.Count - kept);
            if (flight.Batches.Count == 0)
            {
                break;
            }

            _inFlight[nodeId] = _inFlight.GetValueOrDefault(nodeId) + 1;
            _flights++;
            SendFlight(flight);
        }
    }

    /// <summary>Adds the queue's oldest batch to the request, if that has room.</summary>
    /// <returns>False when the queue must wait for a response.</returns>
    private bool TryTake(PartitionQueue queue, ProduceFlight flight, long nowMs)
    {
        if (!_identity.MaySendNext(queue))
        {
            return false;
        }

        if (queue.TakeIf(flight, static (first, request) => request.HasRoomFor(first)) is not { } batch)
        {
            return true;
        }

        _identity.Stamp(queue, batch);
        batch.Build();
        if (!queue.Unacknowledged.Contains(batch))
        {
            queue.Unacknowledged.Add(batch);
        }

        if (batch.Attempts++ == 0)
        {
            ClientMetrics.BatchSent(
                _options.TelemetryId, queue.Partition.Topic, batch.Count, batch.Bytes.Length,
                nowMs - batch.CreatedAtMs);
        }

        batch.IsInFlight = true;
        batch.WasPipelined = queue.Unacknowledged[0] != batch;
        flight.Add(batch);
        return true;
    }

    private void SendFlight(ProduceFlight flight)
    {
        ProduceRequest request = flight.ToRequest(
            _cluster.View, Transactions?.State.IsImplicit ?? false, out VersionRange versions);
        IBrokerChannel? channel = _cluster.ChannelTo(flight.NodeId);
        _ = channel is null
            ? DeliverAsync(flight, Task.FromResult(
                BrokerResponse.Failed(ResponseStatus.Unreachable, $"broker {flight.NodeId} is not known")))
            : DeliverAsync(flight, channel.SendAsync(
                request, versions, _options.RequestTimeout, _options.Acks != Acks.None, endsInline: true));
    }

    // The loop does not await this task. It counts the requests in flight instead, and does not stop before the last
    // one has completed.
    private async Task DeliverAsync(ProduceFlight flight, Task<BrokerResponse> pending)
    {
        BrokerResponse response = await pending.NoContext();
        _responses.Enqueue((flight, response));
        if (!response.HasNextResponse)
        {
            _schedule.Signal.Set(inline: true); // running on the connection's thread saves two wake-ups
        }
    }

    private void RefreshIfNeeded(long nowMs, ref long nextMs)
    {
        long ageLimitMs = (long)_options.MetadataMaxAge.TotalMilliseconds;
        if (!_wantsRefresh && nowMs - _cluster.RefreshedAtMs < ageLimitMs)
        {
            return;
        }

        if (_refresh is { IsCompleted: false })
        {
            return; // its completion wakes the loop
        }

        if (nowMs < _refreshAtMs)
        {
            nextMs = Math.Min(nextMs, _refreshAtMs);
            return;
        }

        _wantsRefresh = false;
        _refreshAtMs = nowMs + (long)_options.RetryBackoff.TotalMilliseconds;
        _refresh = RefreshAsync();
        _refresh.ThenWake(Wake);
    }

    private async Task RefreshAsync()
    {
        try
        {
            await _cluster.RefreshAsync().NoContext();
        }
        catch (Exception error) when (error is KafkaException or ObjectDisposedException)
        {
            // Retried while batches are queued, until their deadline.
        }
    }
}
