namespace KRaftSharp.Client.Producer;

/// <summary>Keeps the sends that wait for metadata or memory in order, in queues called lanes (<c>SendLane</c>). One
/// loop serves each lane.</summary>
/// <remarks>Thread-safe. Every send enters the lane of its topic. A send to a partition that does not exist yet moves
/// to a lane of that partition, so that it delays no other partition.</remarks>
internal sealed class PendingSends(
    RecordAppender appender, SendFailures failures, ClientRuntime runtime, UnobservedSends? unobserved)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Topic, int? Partition), SendLane> _lanes = [];
    private volatile int _laneCount;
    private volatile KafkaException? _closeError;

    /// <summary>True if the record would overtake a pending send.</summary>
    public bool Blocks(in ProducerRecord record)
    {
        if (_laneCount == 0)
        {
            return false;
        }

        lock (_gate)
        {
            return _lanes.ContainsKey((record.Topic, null)) || _lanes.ContainsKey((record.Topic, record.Partition));
        }
    }

    public Task<RecordMetadata> Add(
        in ProducerRecord record, AppendRequest request, long deadlineMs, CancellationToken cancellation)
    {
        SendLane lane;
        PendingSend send;
        bool isNew;
        lock (_gate)
        {
            lane = LaneOf(record.Topic, null);
            Memory<byte> bytes = lane.Allocate((record.Key?.Length ?? 0) + (record.Value?.Length ?? 0));
            send = new PendingSend(record, request, bytes, deadlineMs, runtime.Completion, cancellation);
            isNew = Enqueue(lane, send);
        }

        if (isNew)
        {
            Start(lane);
        }

        return send.Task;
    }

    /// <summary>Waits until every send that is pending now is in a batch or has failed.</summary>
    public async Task FlushAsync(CancellationToken cancellation)
    {
        if (_laneCount > 0)
        {
            await WhenServed(static lane => lane.Partition is null).WaitAsync(cancellation).NoContext();
            await WhenServed(static lane => lane.Partition is not null).WaitAsync(cancellation).NoContext();
        }
    }

    /// <summary>Fails the sends that are pending now.</summary>
    public void Abandon(KafkaException error)
    {
        SendLane[] lanes;
        lock (_gate)
        {
            lanes = [.. _lanes.Values];
        }

        Array.ForEach(lanes, lane => lane.Abandon(error));
    }

    /// <summary>Fails the pending sends and all later ones.</summary>
    public void Close(KafkaException error) => Abandon(_closeError = error);

    private Task WhenServed(Func<SendLane, bool> selects)
    {
        List<Task> tasks = [];
        lock (_gate)
        {
            foreach (SendLane lane in _lanes.Values.Where(selects))
            {
                TaskCompletionSource done = new(runtime.Completion);
                lane.Flushes.Enqueue((lane.Last!, done));
                tasks.Add(done.Task);
            }
        }

        return Task.WhenAll(tasks);
    }

    private SendLane LaneOf(string topic, int? partition) =>
        _lanes.GetValueOrDefault((topic, partition)) ?? new SendLane(topic, partition, new CancellationTokenSource());

    /// <returns>True if the lane is new and must be started.</returns>
    private bool Enqueue(SendLane lane, PendingSend send)
    {
        bool isNew = lane.Last is null;
        lane.Enqueue(send);
        if (!isNew)
        {
            return false;
        }

        _lanes.Add((lane.Topic, lane.Partition), lane);
        _laneCount = _lanes.Count;
        return true;
    }

    private void Start(SendLane lane) => _ = runtime.Start(() => ServeAsync(lane));

    private async Task ServeAsync(SendLane lane)
    {
        PendingSend? next;
        lock (_gate)
        {
            next = lane.First;
        }

        while (next is { } send)
        {
            Exception? error;
            try
            {
                error = !send.TryClaim() ? new OperationCanceledException()
                    : _closeError ?? lane.AbandonError ?? await appender.WaitForMetadataAsync(lane, send).NoContext();
                if (error is null && TryMoveToPartitionLane(lane, send))
                {
                    next = Dequeue(lane);
                    continue;
                }

                error ??= await appender.AppendAsync(lane, send).NoContext();
            }
            catch (Exception thrown)
            {
                error = lane.AbandonError ?? thrown;
            }

            if (error is null)
            {
                next = Dequeue(lane); // first, so that the caller's next record finds no lane
                send.OnAppended();
            }
            else
            {
                failures.Report(lane.Topic, send.Partition, error);
                send.Fail(lane.Topic, error, unobserved); // first, so that a flush sees the failure
                next = Dequeue(lane);
            }
        }

        failures.LogRepeats();
    }

    private bool TryMoveToPartitionLane(SendLane from, PendingSend send)
    {
        if (from.Partition is not null || send.Partition is null)
        {
            return false;
        }

        bool isKnown = appender.FindRoute(from.Topic, send.Partition) is not null;
        SendLane lane;
        lock (_gate)
        {
            if (isKnown && !_lanes.ContainsKey((from.Topic, send.Partition)))
            {
                return false;
            }

            lane = LaneOf(from.Topic, send.Partition);
            if (!Enqueue(lane, send))
            {
                return true;
            }
        }

        Start(lane);
        return true;
    }

    /// <returns>The next send; null if the lane was removed because it is empty.</returns>
    private PendingSend? Dequeue(SendLane lane)
    {
        List<TaskCompletionSource>? flushes = null;
        PendingSend? next;
        lock (_gate)
        {
            Task served = lane.Dequeue().Task;
            while (lane.Flushes.Count > 0 && lane.Flushes.Peek().Last == served)
            {
                (flushes ??= []).Add(lane.Flushes.Dequeue().Done);
            }

            next = lane.First;
            if (next is null)
            {
                _lanes.Remove((lane.Topic, lane.Partition));
                _laneCount = _lanes.Count;
            }
        }

        flushes?.ForEach(static flush => flush.SetResult());
        return next;
    }
}
