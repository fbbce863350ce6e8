namespace KRaftSharp.Client.Hosting;

/// <summary>Runs the ready records of a worker's partitions in up to <paramref name="concurrency"/> loops. The
/// partitions take turns.</summary>
/// <remarks>A record is chosen only when a loop is free, so a backlog needs no tasks. Callers hold <see cref="Lock"/>.
/// </remarks>
/// <param name="time">The clock that measures how long a call has run.</param>
internal sealed class Dispatcher(LaneRunner runner, int concurrency, TimeProvider time)
{
    private static readonly TimeSpan TimeSlice = TimeSpan.FromMilliseconds(5);

    private readonly Queue<PendingRecords> _turns = [];
    private int _loops;

    /// <summary>Guards this object, and all its partitions and their lanes.</summary>
    public Lock Lock { get; } = new();

    public LaneRunner Runner => runner;

    public TimeProvider Time => time;

    /// <summary>Starts the ready records of a partition, now or when loops become free.</summary>
    public void Offer(PendingRecords partition)
    {
        Enqueue(partition);
        StartLoops();
    }

    /// <summary>Takes a <c>KeyLane</c> whose record has to wait, as for a retry, out of the count of loops, so that a
    /// new loop can run other records meanwhile. The lane's own loop ends with its current records.</summary>
    public void StepAside(KeyLane lane)
    {
        _loops -= lane.IsAside ? 0 : 1;
        lane.IsAside = true;
        Offer(lane.Partition);
    }

    private void Enqueue(PendingRecords partition)
    {
        if (!partition.AwaitsTurn)
        {
            partition.AwaitsTurn = true;
            _turns.Enqueue(partition);
        }
    }

    private void StartLoops()
    {
        while (_loops < concurrency && TakeNext() is { } lane)
        {
            _loops++;
            _ = LoopAsync(lane);
        }
    }

    private KeyLane? TakeNext()
    {
        while (_turns.TryDequeue(out PendingRecords? partition))
        {
            if (partition.TakeNext() is { } lane)
            {
                _turns.Enqueue(partition);
                return lane;
            }

            partition.AwaitsTurn = false;
        }

        return null;
    }

    private async Task LoopAsync(KeyLane first)
    {
        // The caller holds the dispatcher's lock, so the loop moves to the thread pool before it calls a handler.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        long yieldedAt = first.StartedAt;
        for (KeyLane? lane = first; lane is not null;)
        {
            // Synchronous handlers must not occupy the thread pool, which the polls and the heartbeats need too.
            if (time.GetElapsedTime(yieldedAt, lane.StartedAt) >= TimeSlice)
            {
                await Task.Yield();
                yieldedAt = time.GetTimestamp();
            }

            lane = Continue(lane, await runner.RunAsync(lane));
        }
    }

    /// <returns>The lane that the same loop runs next, or null if the loop ends.</returns>
    private KeyLane? Continue(KeyLane lane, bool isFinished)
    {
        lock (Lock)
        {
            lane.Partition.End(lane, isFinished);
            Enqueue(lane.Partition);
            KeyLane? next = null;
            if (!lane.IsAside)
            {
                next = TakeNext();
                _loops -= next is null ? 1 : 0;
            }

            StartLoops();
            return next;
        }
    }
}
