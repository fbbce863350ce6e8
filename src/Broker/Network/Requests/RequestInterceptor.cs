using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>Intercepts a request: calls the handler or responds in its place.</summary>
internal delegate ValueTask<IApiMessage?> RequestInterceptor(
    RequestContext context, IApiMessage request, IRequestHandler handler);
