using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>A decoded request in the response queue of its connection.</summary>
internal sealed class PendingRequest(
    RequestPipeline pipeline, RequestContext context, IApiMessage body, HandlerEntry entry)
{
    private IApiMessage? _responseBody;
    private Task<IApiMessage?>? _handling;
    private RequestTimes _times;

    public RequestContext Context => context;

    public HandlerEntry Entry => entry;

    public int FrameBytes { get; init; }

    public long ReceivedAt { init => _times.Received = value; }

    public bool IsDone { get; private set; }

    /// <summary>The time for which the connection pauses after this request.</summary>
    public int ThrottleMs { get; set; }

    /// <summary>The time until the handler returned or first awaited.</summary>
    public TimeSpan Handling => pipeline.Clock.GetElapsedTime(_times.Started, _times.Handled);

    /// <summary>Null for a request without a response.</summary>
    public OutgoingResponse? Response { get; private set; }

    /// <summary>Calls the handler. Returns true if it completed synchronously.</summary>
    public bool Start()
    {
        _times.Started = pipeline.Clock.GetTimestamp();
        ValueTask<IApiMessage?> handling = Handle();
        _times.Handled = pipeline.Clock.GetTimestamp();
        if (handling.IsCompletedSuccessfully)
        {
            _responseBody = handling.Result;
            return true;
        }

        _handling = handling.AsTask();
        if (_handling.IsCompleted)
        {
            return true;
        }

        _handling.GetAwaiter().UnsafeOnCompleted(OnCompleted);
        return false;
    }

    /// <summary>Returns the handler's response, or rethrows its exception.</summary>
    public IApiMessage? TakeResponse() => _handling is null ? _responseBody : _handling.GetAwaiter().GetResult();

    /// <inheritdoc cref="IRequestWatcher.OnResponse"/>
    public void Watch(IApiMessage? response, bool hasFailed) =>
        pipeline.Watcher?.OnResponse(context, body, response, hasFailed);

    public void Finish(OutgoingResponse? response)
    {
        _times.Completed = pipeline.Clock.GetTimestamp();
        Response = response;
        IsDone = true;
    }

    /// <summary>Records the request's statistics after the sink has received the response.</summary>
    public void Sent() => entry.StatsOf(context.Version).Record(_times, ThrottleMs, pipeline.Clock);

    public void PostCompletion() => pipeline.PostCompletion(this);

    private ValueTask<IApiMessage?> Handle()
    {
        try
        {
            pipeline.Watcher?.OnRequest(context, body);
            return pipeline.Intercept(context, body, entry.Handler);
        }
        catch (Exception error) when (error is not InvariantViolationException)
        {
            return ValueTask.FromException<IApiMessage?>(error);
        }
    }

    private void OnCompleted() => pipeline.Completed(this);
}
