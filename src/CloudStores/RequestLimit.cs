namespace KRaftSharp.CloudStores;

/// <summary>Ends a request that makes no progress. A limit for the whole request would cut off transfers that share a
/// slow link.</summary>
internal sealed class RequestLimit : IDisposable
{
    private readonly TimeSpan _timeout;
    private readonly CancellationTokenSource _source;
    private readonly CancellationTokenRegistration _link;

    public RequestLimit(TimeSpan timeout, TimeProvider time, CancellationToken cancellation)
    {
        (_timeout, _source) = (timeout, new CancellationTokenSource(timeout, time));
        _link = cancellation.Register(_source.Cancel);
    }

    public CancellationToken Token => _source.Token;

    /// <summary>Starts the time again, because bytes have moved.</summary>
    public void Renew() => _source.CancelAfter(_timeout);

    public void Dispose()
    {
        _link.Dispose();
        _source.Dispose();
    }
}
