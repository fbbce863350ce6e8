using System.Threading.Tasks.Sources;
using KRaftSharp.Client.Metadata;

namespace KRaftSharp.Client.Producer;

/// <summary>Lets a token end the wait for an acknowledgement. The record stays in its batch.</summary>
/// <remarks>The wait ends after a grace time, so a caller that stops while the cluster works still learns the result.
/// The send is not touched before it is awaited, so its error still counts as unobserved.</remarks>
internal sealed class CancellableSend(ValueTask<RecordMetadata> send, TimeProvider time, CancellationToken cancellation)
    : IValueTaskSource<RecordMetadata>
{
    private volatile bool _isAbandoned;

    public static ValueTask<RecordMetadata> Wrap(
        ValueTask<RecordMetadata> send, TimeProvider time, CancellationToken cancellation) =>
        cancellation.CanBeCanceled ? new(new CancellableSend(send, time, cancellation), 0) : send;

    public RecordMetadata GetResult(short token) => _isAbandoned
        ? throw new OperationCanceledException("the wait was cancelled; the record may still be written", cancellation)
        : send.GetAwaiter().GetResult();

    public ValueTaskSourceStatus GetStatus(short token) => send switch
    {
        _ when _isAbandoned => ValueTaskSourceStatus.Canceled,
        { IsCompleted: false } => ValueTaskSourceStatus.Pending,
        { IsCompletedSuccessfully: true } => ValueTaskSourceStatus.Succeeded,
        { IsCanceled: true } => ValueTaskSourceStatus.Canceled,
        _ => ValueTaskSourceStatus.Faulted,
    };

    public void OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
    {
        Waiter waiter = new(this, time);
        waiter.Begin(continuation, state, flags, cancellation);
        send.NoContext().GetAwaiter().UnsafeOnCompleted(waiter.OnSendEnded);
    }

    private sealed class Waiter(CancellableSend owner, TimeProvider time)
    {
        private ManualResetValueTaskSourceCore<bool> _core;
        private CancellationTokenRegistration _registration;
        private bool _hasResumed;

        public void Begin(
            Action<object?> continuation, object? state, ValueTaskSourceOnCompletedFlags flags,
            CancellationToken cancellation)
        {
            _core.OnCompleted(continuation, state, _core.Version, flags);
            _registration = cancellation.UnsafeRegister(static waiter => _ = ((Waiter)waiter!).AbandonAsync(), this);
        }

        public void OnSendEnded()
        {
            _registration.Unregister();
            if (!Interlocked.Exchange(ref _hasResumed, true))
            {
                _core.SetResult(true);
            }
        }

        private async Task AbandonAsync()
        {
            await Task.Delay(TimeSpan.FromMilliseconds(CallLimits.GraceMs), time).NoContext();
            if (!Interlocked.Exchange(ref _hasResumed, true))
            {
                owner._isAbandoned = true;
                _core.SetResult(true);
            }
        }
    }
}
