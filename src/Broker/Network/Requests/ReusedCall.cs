using System.Runtime.CompilerServices;
using System.Threading.Tasks.Sources;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>The state of a handler for one request at a time, and the source of its response.</summary>
/// <remarks>A handler that sets <see cref="RequestContext.Call"/> promises that nothing uses the context, the request
/// or the response after the response is encoded. The connection then uses all of them for a later request.</remarks>
internal abstract class ReusedCall : IValueTaskSource<IApiMessage?>
{
    private ManualResetValueTaskSourceCore<bool> _done;

    /// <summary>True when the call no longer waits and is about to complete. Earlier responses then wait for this one,
    /// to share its send.</summary>
    public virtual bool IsCompleting => false;

    /// <summary>Ends the wait of a parked request, because its connection has closed.</summary>
    public virtual void Abandon()
    {
    }

    /// <summary>Drops all references to records after the response is encoded. On the connection's strand.</summary>
    /// <returns>False if the objects must not be used again.</returns>
    public abstract bool TryReset();

    public ValueTaskSourceStatus GetStatus(short token) => _done.GetStatus(token);

    // The response continues on the thread that completes it, also in the simulator.
    public void OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _done.OnCompleted(continuation, state, token, flags & ~ValueTaskSourceOnCompletedFlags.UseSchedulingContext);

    public IApiMessage? GetResult(short token)
    {
        _done.GetResult(token);
        return Respond();
    }

    /// <summary>Returns the response of a new request, which is pending until <see cref="Complete"/>.</summary>
    protected ValueTask<IApiMessage?> NextResponse()
    {
        _done.Reset();
        return new ValueTask<IApiMessage?>(this, _done.Version);
    }

    /// <summary>Ends the wait. Any thread, once for each request.</summary>
    protected void Complete()
    {
        // A response can start the next request of its connection, which can complete one of another, and so on.
        _done.RunContinuationsAsynchronously = !RuntimeHelpers.TryEnsureSufficientExecutionStack();
        _done.SetResult(true);
    }

    /// <summary>Finishes the response after the wait. An exception fails only this request.</summary>
    protected abstract IApiMessage? Respond();
}
