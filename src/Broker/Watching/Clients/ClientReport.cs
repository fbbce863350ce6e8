using KRaftSharp.Broker.Events;

namespace KRaftSharp.Broker.Watching.Clients;

/// <summary>A snapshot of the connections with one user, host and client id.</summary>
/// <param name="User">Null for a reader who may not see it, like <paramref name="Host"/>.</param>
/// <param name="Software">The library and its version, as the client has named them (KIP-511).</param>
/// <param name="Connections">0 for a client that has left.</param>
/// <param name="Errors">The number of errors that were worth an event. It leaves out those that a client handles by
/// itself, such as a short change of the leader.</param>
public sealed record ClientReport(
    string Client, string? User, string? Host, string Software, int Connections, long LastSeenMs,
    IReadOnlyList<ClientUse> Writes, IReadOnlyList<ClientUse> Reads, IReadOnlyList<ClientUse> Groups, long Errors,
    NodeEvent? LastError)
{
    /// <summary>Null if no quota has delayed the client.</summary>
    public ClientThrottle? LastThrottle { get; init; }
}

/// <summary>A quota, such as <c>producer_byte_rate</c>, and the time at which it last delayed a client.</summary>
public sealed record ClientThrottle(string Quota, long TimeMs);

/// <summary>A topic or a group, and the time of the client's last successful request to it.</summary>
public sealed record ClientUse(string Name, long LastMs);
