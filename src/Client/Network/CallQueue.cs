namespace KRaftSharp.Client.Network;

/// <summary>The pending requests of a channel, with their deadlines and the broker's throttle time (KIP-219).</summary>
/// <remarks>Guarded by the channel's lock.</remarks>
/// <param name="maxDelayMs">An unsent request times out rather than wait for a longer throttle time.</param>
internal sealed class CallQueue(long maxDelayMs)
{
    public Queue<PendingCall> Unsent { get; } = new();

    public Queue<PendingCall> Sent { get; } = new();

    public int Count => Unsent.Count + Sent.Count;

    /// <summary>The time of the last response.</summary>
    public long RespondedAtMs { get; set; }

    /// <summary>No request is written before this time, also on a new connection.</summary>
    public long ThrottledUntilMs { get; private set; }

    /// <summary>Returns how long the oldest request has waited, since it was queued or since the last response. The
    /// broker's throttle time does not count, nor does the time for which a broker may hold such a request, such as a
    /// fetch that waits for records.</summary>
    public long OverdueMs(long nowMs) => Sent.TryPeek(out PendingCall? call) || Unsent.TryPeek(out call)
        ? nowMs - Math.Max(call.DeadlineMs - call.TimeoutMs, Math.Max(ThrottledUntilMs, RespondedAtMs))
            - IAbortableChannel.ParkedMs(call.Request)
        : 0;

    public void Add(PendingCall call, long nowMs)
    {
        call.DeadlineMs = nowMs + call.TimeoutMs;
        Postpone(call, nowMs, maxDelayMs);
        Unsent.Enqueue(call);
    }

    /// <summary>Gives the unsent requests their whole timeout again when a connection is ready. After a slow setup, the
    /// remaining time could be too short for a response. The timeout would then close the connection, and the same
    /// would happen to the next one.</summary>
    public void RestartTimeouts(long nowMs)
    {
        foreach (PendingCall call in Unsent)
        {
            call.DeadlineMs = Math.Max(call.DeadlineMs, nowMs + call.TimeoutMs);
        }
    }

    /// <summary>Starts a throttle time. The broker reads nothing meanwhile, so timeouts count from its end.</summary>
    public void Throttle(int throttleMs, long nowMs)
    {
        ThrottledUntilMs = Math.Max(ThrottledUntilMs, nowMs + throttleMs);
        foreach (PendingCall call in Sent)
        {
            Postpone(call, nowMs, long.MaxValue);
        }

        foreach (PendingCall call in Unsent)
        {
            Postpone(call, nowMs, maxDelayMs);
        }
    }

    /// <summary>Removes the unsent requests that are past their deadline, and the later ones of the same API: those
    /// must not overtake a retry.</summary>
    public List<PendingCall> TakeExpired(long nowMs)
    {
        List<PendingCall> expired = [];
        for (int left = Unsent.Count; left > 0; left--)
        {
            PendingCall call = Unsent.Dequeue();
            if (call.DeadlineMs <= nowMs || expired.Exists(earlier => earlier.Request.Key == call.Request.Key))
            {
                expired.Add(call);
            }
            else
            {
                Unsent.Enqueue(call);
            }
        }

        return expired;
    }

    /// <summary>Returns the next deadline or end of a throttle time; long.MaxValue if there is none.</summary>
    public long NextDueMs(long nowMs) => Sent.Concat(Unsent).Select(call => call.DeadlineMs)
        .Append(ThrottledUntilMs).Append(long.MaxValue).Where(dueMs => dueMs > nowMs).Min();

    private void Postpone(PendingCall call, long nowMs, long limitMs)
    {
        if (ThrottledUntilMs - nowMs <= Math.Max(limitMs, call.TimeoutMs))
        {
            call.DeadlineMs = Math.Max(call.DeadlineMs, ThrottledUntilMs + call.TimeoutMs);
        }
    }
}
