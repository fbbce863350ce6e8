using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Coordination;

/// <summary>The non-generic interface of <see cref="DeferredResponse{T}"/>.</summary>
internal interface IDeferredResponse
{
    void Fail(ErrorCode error);

    /// <summary>Registers the callback that runs on completion. It has to call <see cref="Deliver"/>.</summary>
    void OnCompleted(Action<IDeferredResponse> completed);

    /// <summary>Continues the caller with the result. Any thread.</summary>
    void Deliver();
}
