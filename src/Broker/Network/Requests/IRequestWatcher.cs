using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>Sees the requests of one connection with their responses. Runs on the connection's strand.</summary>
internal interface IRequestWatcher
{
    /// <summary>Called before the handler, which may change the request.</summary>
    void OnRequest(RequestContext context, IApiMessage request);

    /// <param name="response">Null if the handler has failed, or if the request has no response.</param>
    /// <param name="hasFailed">True if the handler has thrown an exception.</param>
    void OnResponse(RequestContext context, IApiMessage request, IApiMessage? response, bool hasFailed);

    /// <summary>Called when the connection has closed. Requests that are still running can report their responses
    /// afterwards.</summary>
    void OnClosed();
}
