using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>The request count and latencies of one API version.</summary>
public sealed class RequestStats(ApiKey key, short version)
{
    public ApiKey Key => key;

    public short Version => version;

    /// <summary>The time from receiving the request to passing the response to the socket.</summary>
    public LatencyHistogram Total { get; } = new();

    /// <summary>The time until the handler returned or first awaited.</summary>
    public LatencyHistogram Local { get; } = new();

    /// <summary>The time spent waiting for replicas, records or the controller.</summary>
    public LatencyHistogram Remote { get; } = new();

    /// <summary>The time that the response waited for earlier responses on its connection.</summary>
    public LatencyHistogram ResponseQueue { get; } = new();

    /// <summary>The throttle time imposed by quotas.</summary>
    public LatencyHistogram Throttle { get; } = new();

    /// <summary>Sums the statistics of several listeners by API and version.</summary>
    public static IEnumerable<RequestStats> Merge(IEnumerable<RequestStats> all) =>
        from one in all
        group one by (one.Key, one.Version) into same
        select same.Count() == 1 ? same.First() : Sum(same);

    private static RequestStats Sum(IGrouping<(ApiKey Key, short Version), RequestStats> same)
    {
        RequestStats sum = new(same.Key.Key, same.Key.Version);
        foreach (RequestStats one in same)
        {
            sum.Total.Add(one.Total);
            sum.Local.Add(one.Local);
            sum.Remote.Add(one.Remote);
            sum.ResponseQueue.Add(one.ResponseQueue);
            sum.Throttle.Add(one.Throttle);
        }

        return sum;
    }

    internal void Record(in RequestTimes times, int throttleMs, TimeProvider clock)
    {
        long sent = clock.GetTimestamp();
        Total.Record(clock.GetElapsedTime(times.Received, sent));
        Local.Record(clock.GetElapsedTime(times.Started, times.Handled));
        Remote.Record(clock.GetElapsedTime(times.Handled, times.Completed));
        ResponseQueue.Record(clock.GetElapsedTime(times.Completed, sent));
        if (throttleMs > 0)
        {
            Throttle.Record(TimeSpan.FromMilliseconds(throttleMs));
        }
    }
}

/// <summary>The timestamps of a request's stages, in ticks of the time provider.</summary>
internal struct RequestTimes
{
    public long Received;
    public long Started;
    public long Handled;
    public long Completed;
}
