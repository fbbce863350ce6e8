using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Quotas;

namespace KRaftSharp.Broker.Quotas;

/// <summary>A broker's produce, fetch and request-time quotas per user and client id. Changes apply
/// immediately.</summary>
/// <remarks>Thread-safe. Without quotas, a request costs only three field reads.</remarks>
internal sealed class ClientQuotas(QuotaWindows windows, TimeProvider time) : IMetadataSubscriber, IRequestQuotas
{
    private const double PercentPerSecond = 100;

    /// <summary>Produced bytes per second.</summary>
    public RateQuota Produce { get; } = new("producer_byte_rate", windows);

    /// <summary>Bytes per second fetched by consumers.</summary>
    public RateQuota Fetch { get; } = new("consumer_byte_rate", windows);

    /// <summary>Percent of one thread's time.</summary>
    public RateQuota Request { get; } = new("request_percentage", windows, windows.LengthMs);

    public IReadOnlyList<RateQuota> All => [Produce, Fetch, Request];

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (delta.QuotasChanged)
        {
            foreach (RateQuota quota in All)
            {
                quota.Update(image.ClientQuotas);
            }
        }
    }

    /// <inheritdoc/>
    public int Throttle(RequestContext context, ApiKey key, IApiMessage? response, int requestBytes, TimeSpan handling)
    {
        IThrottledResponse? throttled = response as IThrottledResponse;
        int throttleMs = throttled?.ThrottleTimeMs ?? 0; // set by a handler or the controller
        if (Request.IsActive && !context.IsExemptFromQuotas
            && (context.IsDenied || !BrokerCalls.Include(key, context.Version)))
        {
            throttleMs = Math.Max(throttleMs, Request.Record(
                context.User, context.ClientId, handling.TotalSeconds * PercentPerSecond, time.MonotonicMs()));
        }

        if (key == ApiKey.Produce && Produce.IsActive)
        {
            throttleMs = Math.Max(throttleMs, Produce.Record(
                context.User, context.ClientId, requestBytes, time.MonotonicMs()));
        }

        if (throttleMs > 0 && throttled is not null)
        {
            throttled.ThrottleTimeMs = throttleMs;
        }

        return throttleMs;
    }

    /// <summary>Returns the largest fetch that the client's quota allows in one burst.</summary>
    public int MaxFetchBytes(RequestContext context) => Fetch.IsActive
        ? (int)Math.Min(int.MaxValue, Fetch.MaxBurst(context.User, context.ClientId))
        : int.MaxValue;

    /// <summary>Records a fetch and returns 0, or returns the throttle time in milliseconds and records
    /// nothing.</summary>
    public int AdmitFetch(RequestContext context, long bytes) => Fetch.IsActive
        ? Fetch.RecordIfWithin(context.User, context.ClientId, bytes, time.MonotonicMs())
        : 0;
}
