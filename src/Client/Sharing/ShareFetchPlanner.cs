namespace KRaftSharp.Client.Sharing;

/// <summary>Divides the application's demand for records among the brokers.</summary>
/// <remarks>Each acquired record uses up a delivery attempt, and a member cannot see which broker has records. Take a
/// member with room for one record, and three brokers. If it asks all of them, it can get three records. If it waits at
/// one of them, the records of the others wait too. So it asks the brokers in turn, without waiting, while any of them
/// has records. When all are idle, it waits at each for one record, or in short turns if it lacks the room.</remarks>
internal sealed class ShareFetchPlanner(ShareConsumerOptions options, HeldRecords held)
{
    private const int TurnMs = 25;

    // The longest wait of a fetch while the consumer holds records of that broker. It is short, because an
    // acknowledgement or a renewal cannot overtake a fetch that waits at the same broker.
    private const int WaitWhileHoldingMs = 50;

    private readonly int _maxWaitMs = (int)options.FetchMaxWait.TotalMilliseconds;

    /// <summary>Returns the fetch to send to a broker now, or null for none.</summary>
    /// <param name="leaders">The brokers that lead assigned partitions, including <paramref name="node"/>.</param>
    /// <param name="nextMs">Lowered to the time at which the result can change without a response.</param>
    public PlannedFetch? Plan(ShareNode node, List<ShareNode> leaders, ShareDemand demand, long nowMs, ref long nextMs)
    {
        if (demand == ShareDemand.WholeBatches)
        {
            return new(options.MaxPollRecords, _maxWaitMs, Reserved: 0, ShareAcquireMode.BatchOptimized);
        }

        // Leave out the brokers that are overdue or in a backoff, so that the records requested from them can be
        // requested from the others.
        List<ShareNode> live = leaders.FindAll(one => one.IsBusy ? nowMs < one.OverdueAtMs : nowMs >= one.RetryAtMs);
        int free = demand.Records;
        foreach (ShareNode busy in live.Where(one => one.IsBusy))
        {
            free -= busy.Reserved;
            nextMs = Math.Min(nextMs, busy.OverdueAtMs);
        }

        int waitMs = held.HasAnyOf(node.Id) ? Math.Min(_maxWaitMs, WaitWhileHoldingMs) : _maxWaitMs;
        if (live.Count == 1 || !node.IsIdle)
        {
            int count = Math.Min(free, options.MaxPollRecords);
            return count > 0 ? new(count, live.Count == 1 ? waitMs : 0, Reserved: count) : null;
        }

        if (!demand.IsStrict)
        {
            return new(MaxRecords: 1, waitMs, Reserved: 0);
        }

        if (free <= 0)
        {
            return null;
        }

        if (live.TrueForAll(one => one.IsIdle))
        {
            return new(MaxRecords: 1, demand.Records >= live.Count ? waitMs : Math.Min(waitMs, TurnMs), Reserved: 1);
        }

        if (nowMs < node.FetchedAtMs + TurnMs)
        {
            nextMs = Math.Min(nextMs, node.FetchedAtMs + TurnMs);
            return null;
        }

        return new(MaxRecords: 1, MaxWaitMs: 0, Reserved: 1);
    }
}
