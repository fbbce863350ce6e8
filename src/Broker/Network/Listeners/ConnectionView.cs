namespace KRaftSharp.Broker.Network.Listeners;

/// <summary>A snapshot of one connection from a client or another node.</summary>
/// <param name="Id">Unique while the node runs.</param>
/// <param name="OpenMs">The age of the connection.</param>
/// <param name="IdleMs">The time since the last receive or send.</param>
/// <param name="Requests">The number of requests received.</param>
/// <param name="Waiting">The number of requests in flight.</param>
/// <param name="BytesIn">The number of bytes received.</param>
public sealed record ConnectionView(
    long Id, string Listener, string Host, int Port, string Principal, string? ClientId, string Software,
    string SoftwareVersion, long OpenMs, long IdleMs, long Requests, int Waiting, long BytesIn);
