using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>Computes the throttle time of a client after each request (KIP-13, KIP-124, KIP-219).</summary>
/// <remarks>Thread-safe.</remarks>
public interface IRequestQuotas
{
    /// <summary>Counts a completed request and sets the throttle time in its response. Returns the milliseconds for
    /// which reads must pause, normally 0.</summary>
    /// <param name="response">Null for a request without a response.</param>
    /// <param name="requestBytes">The size of the request frame.</param>
    /// <param name="handling">The thread time spent on the request.</param>
    int Throttle(RequestContext context, ApiKey key, IApiMessage? response, int requestBytes, TimeSpan handling);
}
