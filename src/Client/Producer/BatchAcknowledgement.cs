using System.Threading.Tasks.Sources;

namespace KRaftSharp.Client.Producer;

/// <summary>The shared source of the tasks of a batch's records. A task allocates only if awaited while
/// pending.</summary>
/// <remarks>Thread-safe. Never reused, so a task stays valid indefinitely.</remarks>
/// <param name="first">The index of the first record that this source covers.</param>
/// <param name="earlier">The source for earlier records, if the batch has more than a 16-bit token can index.</param>
internal sealed class BatchAcknowledgement(
    TopicPartition partition, int first, ClientRuntime runtime, BatchAcknowledgement? earlier)
    : IValueTaskSource<RecordMetadata>
{
    private readonly Lock _gate = new();
    private List<(Action<object?> Callback, object? State)>? _waiters;
    private BatchResult _result;
    private volatile bool _hasEnded;
    private volatile bool _hasThrown;

    public int ExpectedWaiters { get; init; }

    /// <summary>Returns true if a caller has received the error of a record.</summary>
    public bool HasThrown() => _hasThrown || earlier?.HasThrown() == true;

    /// <summary>True when this source can cover the record at the index.</summary>
    public bool Covers(int index) => index - first <= short.MaxValue;

    public ValueTask<RecordMetadata> Of(int index) => new(this, (short)(index - first));

    /// <summary>Completes the tasks once, and resumes the waiters in order.</summary>
    public void End(in BatchResult result)
    {
        earlier?.End(result);
        List<(Action<object?> Callback, object? State)>? waiters;
        lock (_gate)
        {
            if (_hasEnded)
            {
                return;
            }

            (_result, _hasEnded) = (result, true);
            (waiters, _waiters) = (_waiters, null);
        }

        waiters?.ForEach(waiter => runtime.RunContinuation(waiter.Callback, waiter.State, waiters.Count > 1));
    }

    RecordMetadata IValueTaskSource<RecordMetadata>.GetResult(short token) => _hasEnded switch
    {
        false => throw new InvalidOperationException("the record is not acknowledged yet"),
        true when _result.ErrorOf(first + token) is { } error => throw Received(error),
        true => _result.MetadataOf(partition, first + token),
    };

    ValueTaskSourceStatus IValueTaskSource<RecordMetadata>.GetStatus(short token) => _hasEnded switch
    {
        false => ValueTaskSourceStatus.Pending,
        true when _result.IsAcknowledged(first + token) => ValueTaskSourceStatus.Succeeded,
        true => ValueTaskSourceStatus.Faulted,
    };

    void IValueTaskSource<RecordMetadata>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
    {
        // ValueTask.AsTask passes no flags, so it needs no Waiter to capture a context. Each object that is saved here
        // shortens the garbage collections while many sends are pending.
        (Action<object?> Callback, object? State) waiter = (continuation, state);
        if (flags != ValueTaskSourceOnCompletedFlags.None)
        {
            waiter = (static boxed => ((Waiter)boxed!).RunContinuation(), new Waiter(continuation, state, flags));
        }

        lock (_gate)
        {
            if (!_hasEnded)
            {
                (_waiters ??= new(ExpectedWaiters)).Add(waiter);
                return;
            }
        }

        runtime.RunContinuation(waiter.Callback, waiter.State, isOneOfMany: false);
    }

    private KafkaException Received(KafkaException error)
    {
        _hasThrown = true;
        return error;
    }

    /// <summary>A continuation with its captured context.</summary>
    private sealed class Waiter
    {
        private ManualResetValueTaskSourceCore<bool> _core;

        public Waiter(
            Action<object?> continuation, object? state, ValueTaskSourceOnCompletedFlags flags) =>
            _core.OnCompleted(continuation, state, _core.Version, flags);

        public void RunContinuation() => _core.SetResult(true);
    }
}
