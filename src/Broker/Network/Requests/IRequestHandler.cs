using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>Handles one kind of request.</summary>
public interface IRequestHandler
{
    /// <summary>
    /// Returns the response, or null to send none (acks=0). Completes on any thread. The request's byte fields are
    /// slices of the receive buffer, valid until completion or <see cref="RequestContext.ReleaseRequest"/>.
    /// </summary>
    ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request);
}
