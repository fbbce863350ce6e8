namespace KRaftSharp.Broker.Network.Admission;

/// <summary>The limits of connections and requests, with Kafka's names and defaults.</summary>
public sealed record ListenerLimits
{
    /// <summary>socket.request.max.bytes</summary>
    public int RequestMaxBytes { get; init; } = 100 * 1024 * 1024;

    /// <summary>connections.max.idle.ms. A negative value disables the timeout.</summary>
    public long IdleMs { get; init; } = 600_000;

    /// <summary>queued.max.requests. A connection pauses its reads at this number of requests in flight.</summary>
    public int QueuedMaxRequests { get; init; } = 500;

    /// <summary>queued.max.request.bytes, over all connections; zero or less: derived from the heap.</summary>
    public long QueuedMaxRequestBytes { get; init; } = -1;

    /// <summary>socket.listen.backlog.size</summary>
    public int Backlog { get; init; } = 50;

    /// <summary>socket.send.buffer.bytes, or null for the system default.</summary>
    public int? SendBufferBytes { get; init; }

    /// <summary>socket.receive.buffer.bytes, or null for the system default.</summary>
    public int? ReceiveBufferBytes { get; init; }
}
