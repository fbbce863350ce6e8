using System.Net;

namespace KRaftSharp.Broker.Network;

/// <summary>The connection state that handlers see. Independent of sockets, so the simulator can create it.</summary>
/// <param name="id">Unique across all listeners while the node runs.</param>
public sealed class ConnectionContext(long id, string listenerName, ListenerKind kind, string clientHost)
{
    /// <summary>The user name of an unauthenticated connection.</summary>
    public const string Anonymous = "ANONYMOUS";

    internal const string UnknownSoftware = "unknown";

    private IDisposable? _lastFetch;
    private volatile bool _isClosed;

    public long Id => id;

    public string ListenerName => listenerName;

    public ListenerKind Kind => kind;

    /// <summary>The IP address of the peer.</summary>
    public string ClientHost => clientHost;

    /// <summary>The parsed <see cref="ClientHost"/>, for ACLs.</summary>
    public IPAddress ClientAddress =>
        field ??= IPAddress.TryParse(clientHost, out IPAddress? address) ? address : IPAddress.None;

    /// <summary>The port of the peer, or 0 without a socket.</summary>
    public int ClientPort { get; init; }

    /// <summary>The principal in the form "User:name".</summary>
    public string Principal
    {
        get;
        set => (field, User) = (value, UserOf(value));
    } = "User:" + Anonymous;

    /// <summary>True if the client logged in with a delegation token.</summary>
    public bool IsTokenAuthenticated { get; set; }

    /// <summary>The principal that requested the delegation token of the login, or null.</summary>
    internal string? TokenRequester { get; set; }

    /// <summary>Null unless the client logged in with SCRAM.</summary>
    internal ScramLogin? ScramLogin { get; set; }

    /// <summary>The name part of <see cref="Principal"/>, used for quotas.</summary>
    public string User { get; private set; } = Anonymous;

    /// <summary>Completes when the batches of all earlier Produce requests are queued or rejected. A later request
    /// waits for it, so that it cannot overtake a batch whose transaction or schema is still being verified.</summary>
    public Task ProducesQueued { get; set; } = Task.CompletedTask;

    /// <summary>The client.id of the latest request, or null.</summary>
    public string? ClientId { get; set; }

    /// <summary>The software name that the client sent in ApiVersions (KIP-511).</summary>
    public string ClientSoftwareName { get; set; } = UnknownSoftware;

    public string ClientSoftwareVersion { get; set; } = UnknownSoftware;

    /// <summary>Runs a callback on the strand of the connection's requests. Null until it has a pipeline.</summary>
    internal Action<Action>? Post { get; set; }

    /// <summary>Null where memory is not limited, as in the simulator.</summary>
    internal ConnectionMemory? Memory { get; set; }

    /// <summary>The limit for the objects that are made for one request.</summary>
    internal long MaxRequestBytes => Memory?.Total.MaxRequestBytes ?? long.MaxValue;

    /// <summary>The state that the last fetch has left for the next one, or null.</summary>
    internal IDisposable? LastFetch => Volatile.Read(ref _lastFetch);

    /// <summary>Returns the name part of a principal.</summary>
    internal static string UserOf(string principal) =>
        principal[(principal.IndexOf(':', StringComparison.Ordinal) + 1)..];

    /// <summary>Keeps the state of a fetch, and disposes it when another replaces it or the connection closes.
    /// Thread-safe.</summary>
    internal void KeepFetch(IDisposable? state)
    {
        if (Interlocked.Exchange(ref _lastFetch, state) is { } before && before != state)
        {
            before.Dispose();
        }

        if (_isClosed && state is not null)
        {
            KeepFetch(null);
        }
    }

    internal void OnClosed()
    {
        _isClosed = true;
        KeepFetch(null);
    }
}
