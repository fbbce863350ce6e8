namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>Limits the share of the time for which the <see cref="Lane.Paced"/> lane stops other clients.</summary>
/// <remarks>The objects of a request with very many elements survive garbage collections, which makes these long, and a
/// collection pauses all threads. So the lane runs one turn at a time, and measures the pauses in it. Once a credit of
/// 30 ms is used up, 10 ms of pauses make the lane rest for 4 s. It rests only while other clients send
/// requests.</remarks>
/// <param name="totalPause">Returns the sum of all garbage collection pauses.</param>
internal sealed class PauseBudget(TimeProvider time, Func<TimeSpan> totalPause)
{
    // The pauses within turns may take 0.25 % of the time. The collections after a turn add about as much. Together
    // they stay below 1 %, and so do not show in the 99th percentile of other clients.
    private const int TimePerPause = 400;

    private static readonly TimeSpan MaxCredit = TimeSpan.FromMilliseconds(30);

    // The longest rest is half of a client's default request timeout, so that the next request in the lane does not
    // time out.
    private static readonly TimeSpan MaxRest = TimeSpan.FromSeconds(15);

    private TimeSpan _credit = MaxCredit;
    private long _countedAt = time.GetTimestamp();
    private volatile bool _hasOtherClients;

    /// <summary>Notes that a request has started in another lane. Thread-safe.</summary>
    public void OnOtherRequest()
    {
        if (!_hasOtherClients) // a write for each request would make the cores compete for this field
        {
            _hasOtherClients = true;
        }
    }

    /// <summary>Runs a turn, and returns the time for which the lane must rest afterwards.</summary>
    public TimeSpan Run(Action turn)
    {
        _hasOtherClients = false;
        TimeSpan before = totalPause();
        turn();
        long now = time.GetTimestamp();
        _credit += (time.GetElapsedTime(_countedAt, now) / TimePerPause) - (totalPause() - before);
        _credit = new TimeSpan(Math.Clamp(_credit.Ticks, -MaxRest.Ticks / TimePerPause, MaxCredit.Ticks));
        _countedAt = now;
        return _hasOtherClients && _credit < TimeSpan.Zero ? -_credit * TimePerPause : TimeSpan.Zero;
    }
}
