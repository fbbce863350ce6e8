using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Network.Streams;
using KRaftSharp.Log.Storage;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Server.Hosting;

/// <summary>The external dependencies of a server. Test clusters replace them.</summary>
/// <param name="Storage">The file system.</param>
/// <param name="Time">The clock and timers.</param>
/// <param name="Transport">Wraps the transport to other nodes.</param>
/// <param name="Connection">Wraps each accepted connection.</param>
/// <param name="Intercept">Intercepts each request before its handler.</param>
internal sealed record ServerServices(
    IStorage Storage,
    TimeProvider Time,
    Func<ITransport, ITransport> Transport,
    Func<IConnectionStream, IConnectionStream> Connection,
    RequestInterceptor Intercept)
{
    public static ServerServices None { get; } = new(
        new DiskStorage(), TimeProvider.System, static transport => transport, static stream => stream,
        static (context, request, handler) => handler.HandleAsync(context, request));
}
