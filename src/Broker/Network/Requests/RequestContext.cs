using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>The state of a request in flight: its sender, its version and the buffers to release afterwards.</summary>
public sealed class RequestContext(
    ConnectionContext connection, RequestHeader header, short version, long receivedAtMs, ReceiveBatch batch)
{
    private const int ObjectBytesPerEncodedByte = 3;

    private long _chargedBytes;
    private IDisposable? _requestBuffer;
    private List<IDisposable>? _afterSend;

    public ConnectionContext Connection => connection;

    public RequestHeader Header => header;

    public short Version => version;

    /// <summary>The client id, or an empty string.</summary>
    public string ClientId => header.ClientId ?? "";

    public long ConnectionId => connection.Id;

    public string ListenerName => connection.ListenerName;

    public string ClientHost => connection.ClientHost;

    public string Principal => connection.Principal;

    public string User => connection.User;

    /// <summary>The arrival time on the monotonic clock.</summary>
    public long ReceivedAtMs => receivedAtMs;

    /// <summary>The requests that came in the same receive.</summary>
    public ReceiveBatch Batch => batch;

    /// <summary>Disposes <paramref name="buffer"/> when the response has been sent or dropped.</summary>
    public void OnResponseSent(IDisposable buffer) => (_afterSend ??= []).Add(buffer);

    /// <summary>Does the same for several buffers, and takes ownership of their list.</summary>
    internal void OnResponseSent(List<IDisposable> buffers)
    {
        _afterSend?.ForEach(buffers.Add);
        _afterSend = buffers;
    }

    /// <summary>Releases the receive buffer, which invalidates the request's byte fields. A handler may call this
    /// early.</summary>
    public void ReleaseRequest() => Interlocked.Exchange(ref _requestBuffer, null)?.Dispose();

    /// <summary>Closes the connection when this request completes. Call it before returning the response.</summary>
    public void CloseConnection() => ClosesConnection = true;

    /// <summary>Excludes a request from another broker from the client quotas.</summary>
    public void ExemptFromQuotas() => IsExemptFromQuotas = true;

    /// <summary>The key of the quota that delays the client after this request, or null.</summary>
    internal string? ThrottledBy { get; set; }

    /// <summary>The limit for the records of a fetch, from the memory that is free.</summary>
    public int MaxFetchBytes => connection.Memory?.Total.MaxFetchBytes ?? int.MaxValue;

    /// <summary>Ends the wait of a parked request when its connection closes. Set before the first await.</summary>
    public Action? OnAbandoned { get; set; }

    /// <summary>The work that the response waits for, if the handler can tell its progress.</summary>
    internal IPendingWork? Work { get; set; }

    /// <summary>Counts a part of the response against the request's memory limit, and returns that part. A handler
    /// calls it if one element of the request can produce a part of any size, such as the description of a large group.
    /// A client could otherwise name that element thousands of times.</summary>
    /// <exception cref="InsufficientMemoryException">The request exceeds its memory limit.</exception>
    /// <exception cref="OperationCanceledException">The connection is closed.</exception>
    public T Counted<T>(T part)
        where T : IWireSized
    {
        WireSizer sizer = default;
        part.AddSize(ref sizer, version);
        Charge((long)sizer.Total * ObjectBytesPerEncodedByte);
        if (_chargedBytes > connection.MaxRequestBytes)
        {
            throw new InsufficientMemoryException(
                $"the response needs more than {connection.MaxRequestBytes} bytes of memory");
        }

        return connection.Memory is { IsClosed: true } ? throw new OperationCanceledException() : part;
    }

    /// <summary>Counts memory against the connection until <see cref="ReleaseCharge"/>.</summary>
    internal void Charge(long bytes)
    {
        _chargedBytes += bytes;
        connection.Memory?.Add(bytes);
    }

    internal void ReleaseCharge() => Charge(-_chargedBytes);

    internal bool ClosesConnection { get; private set; }

    /// <summary>True if no later request of the connection may start before this one ends. Set before the first
    /// await.</summary>
    internal bool RunsAlone { get; set; }

    /// <summary>Ends the wait of a parked request early. The pipeline calls it when a request of another API is queued
    /// behind this one. Null if that request should wait.</summary>
    internal Action? GiveWay { get; set; }

    internal bool IsExemptFromQuotas { get; private set; }

    /// <summary>True if authorization rejected the whole request.</summary>
    internal bool IsDenied { get; set; }

    /// <summary>Details for the request's events. Null until a handler or an authorization rule has called
    /// <see cref="NewNote"/>.</summary>
    internal RequestNotes? Notes { get; private set; }

    internal Actor Actor => new(Principal, ClientHost, ClientId);

    internal RequestNotes NewNote() => Notes ??= new();

    /// <summary>Authorizes the topics of a session, a regular expression or a topology, which only the handler
    /// knows. Null if all are allowed.</summary>
    internal TopicFilter? TopicFilter { get; set; }

    /// <summary>The facts by which the <see cref="TopicFilter"/> of a fetch decides, such as the user and the ACLs. If
    /// they equal those of an earlier request, its decisions still stand.</summary>
    internal object? TopicFilterBasis { get; set; }

    internal void Hold(IDisposable? requestBuffer) => _requestBuffer = requestBuffer;

    /// <summary>Transfers ownership of the buffers to the response.</summary>
    internal List<IDisposable>? TakeBuffers()
    {
        List<IDisposable>? buffers = _afterSend;
        _afterSend = null;
        return buffers;
    }

    internal void ReturnBuffers() => TakeBuffers()?.ForEach(static buffer => buffer.Dispose());
}
