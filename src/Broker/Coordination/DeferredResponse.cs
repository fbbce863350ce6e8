using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Coordination;

/// <summary>The pending response of an operation. It is set immediately, after a commit, or by a later
/// operation.</summary>
/// <remarks>Owned by the shard's strand. The shard fails it on unload. Only the first completion takes
/// effect.</remarks>
internal sealed class DeferredResponse<T> : IDeferredResponse
    where T : class
{
    private readonly TaskCompletionSource<CoordinatorResult<T>> _completion = new();
    private Action<IDeferredResponse> _completed = static response => response.Deliver();
    private CoordinatorResult<T> _result;

    public bool IsSet { get; private set; }

    public Task<CoordinatorResult<T>> Task => _completion.Task;

    public void Set(T value) => Complete(new CoordinatorResult<T>(ErrorCode.None, value));

    public void Fail(ErrorCode error) => Complete(new CoordinatorResult<T>(error, null));

    /// <summary>Responds once <paramref name="records"/> are committed.</summary>
    public CoordinatorDecision After(IReadOnlyList<CoordinatorRecord> records, T value) =>
        new(records) { Committed = () => Set(value) };

    /// <summary>Responds once all earlier writes are committed, because the operation may have seen them.</summary>
    public CoordinatorDecision AfterPendingWrites(T value) => After([], value);

    /// <summary>Responds without waiting for earlier writes.</summary>
    public CoordinatorDecision Now(T value) => new([]) { Appended = () => Set(value) };

    void IDeferredResponse.OnCompleted(Action<IDeferredResponse> completed) => _completed = completed;

    void IDeferredResponse.Deliver() => _completion.SetResult(_result);

    private void Complete(CoordinatorResult<T> result)
    {
        if (!IsSet)
        {
            IsSet = true;
            _result = result;
            _completed(this);
        }
    }
}
