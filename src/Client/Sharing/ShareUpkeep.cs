using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Sharing;

/// <summary>Sends acknowledgements and renewals on a timer while the application works between two polls.</summary>
/// <remarks>A broker locks a delivered record for 30 seconds by default. If a job takes a minute and nothing renews the
/// lock, another member gets the record too. The timer fetches no new records.</remarks>
/// <param name="exchange">Sends the consumer's ShareFetch and ShareAcknowledge requests.</param>
/// <param name="inbox">The queue of their responses.</param>
/// <param name="gate">Guards the exchange and this object. The callers of the synchronous methods hold it.
/// </param>
internal sealed class ShareUpkeep(ShareExchange exchange, Inbox inbox, ClientRuntime runtime, Lock gate) : IDisposable
{
    private ITimer? _timer;
    private bool _isArmed;
    private volatile bool _isSuspended;
    private bool _isDisposed;

    /// <summary>Lets a poll or commit wait for a response or a deadline. The timer does nothing meanwhile, because that
    /// call sends the requests itself.</summary>
    public async ValueTask WaitUntilAsync(long untilMs, CancellationToken cancellation)
    {
        _isSuspended = true;
        try
        {
            await inbox.WaitUntilAsync(untilMs, cancellation).NoContext();
        }
        finally
        {
            lock (gate)
            {
                _isSuspended = false;
                Schedule();
            }
        }
    }

    public void Schedule()
    {
        if (!_isArmed && !_isSuspended && !_isDisposed)
        {
            _isArmed = true;
            _timer ??= runtime.Time.CreateTimer(
                _ => OnTick(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _timer.Change(TimeSpan.FromMilliseconds(ShareExchange.LingerMs), Timeout.InfiniteTimeSpan);
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        _timer?.Dispose();
    }

    private void OnTick()
    {
        lock (gate)
        {
            _isArmed = false;
            if (_isSuspended || _isDisposed)
            {
                return;
            }

            inbox.Drain();
            long nextMs = long.MaxValue;
            exchange.Start(runtime.NowMs, demand: default, mayLinger: false, ref nextMs);
            if (exchange.NeedsUpkeep(runtime.NowMs))
            {
                Schedule();
            }
        }
    }
}
