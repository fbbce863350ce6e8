using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Sends queued work to the controller in batches, with one request in flight, on its own strand.</summary>
internal abstract class ControllerSender : IDisposable
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly ControllerSend _send;
    private readonly ITimer _pause;
    private bool _isBusy;
    private bool _isClosed;

    protected ControllerSender(ControllerSend send, TimeProvider time, Action<Exception> onFatalError)
    {
        _send = send;
        Strand = new Strand { OnFatalError = onFatalError };
        _pause = time.CreateTimer(_ => Strand.Post(Resume), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    protected Strand Strand { get; }

    protected abstract bool HasQueued { get; }

    public void Dispose() => Strand.Post(() =>
    {
        _isClosed = true;
        _pause.Dispose();
    });

    /// <summary>Passes the next batch to <see cref="Send"/>.</summary>
    protected abstract void SendBatch();

    protected void SendQueued()
    {
        if (!_isBusy && !_isClosed && HasQueued)
        {
            SendBatch();
        }
    }

    protected void Send(IApiMessage request, short maxVersion, Action<RpcResult> onResult)
    {
        _isBusy = true;
        _send(request, maxVersion, RequestTimeout, result => Strand.Post(() =>
        {
            _isBusy = false;
            using (result)
            {
                onResult(result);
            }

            SendQueued();
        }));
    }

    /// <summary>Delays the next request, unless one is in flight.</summary>
    protected void Pause(int delayMs)
    {
        if (!_isClosed && !_isBusy)
        {
            _isBusy = true;
            _pause.Change(TimeSpan.FromMilliseconds(delayMs), Timeout.InfiniteTimeSpan);
        }
    }

    private void Resume()
    {
        _isBusy = false;
        SendQueued();
    }
}
