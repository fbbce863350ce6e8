using System.Runtime.CompilerServices;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>A decoded request in the response queue of its connection.</summary>
internal sealed class PendingRequest(
    RequestPipeline pipeline, RequestContext context, IApiMessage body, HandlerEntry entry)
{
    private ValueTaskAwaiter<IApiMessage?> _handling;
    private Action? _onCompleted;
    private RequestTimes _times;

    public RequestContext Context => context;

    public HandlerEntry Entry => entry;

    public IApiMessage Body => body;

    /// <summary>The position among the requests of the connection.</summary>
    public long Number { get; private set; }

    public int FrameBytes { get; private set; }

    /// <summary>The estimated memory of the body; null if the body must not outlast its frame.</summary>
    public long? ReusableBytes { get; private set; }

    public bool IsDone { get; private set; }

    /// <summary>The time for which the connection pauses after this request.</summary>
    public int ThrottleMs { get; set; }

    /// <summary>The time until the handler returned or first awaited.</summary>
    public TimeSpan Handling => pipeline.Clock.GetElapsedTime(_times.Started, _times.Handled);

    /// <summary>Null for a request without a response.</summary>
    public OutgoingResponse? Response { get; private set; }

    /// <summary>Takes the values of a frame that was decoded into the header and the body of this object.</summary>
    public void Begin(in DecodedRequest decoded, long number, int frameBytes, long receivedAt)
    {
        (Number, FrameBytes, _times.Received) = (number, frameBytes, receivedAt);
        (IsDone, ThrottleMs) = (false, 0);
        ReusableBytes = decoded.HasUnknownTags ? null : decoded.Bytes;
        context.Begin(decoded.Version, pipeline.Clock.MonotonicMs(receivedAt));
    }

    /// <summary>Calls the handler. Returns true if it completed synchronously.</summary>
    public bool Start()
    {
        _times.Started = pipeline.Clock.GetTimestamp();
#pragma warning disable CA2012 // TakeResponse reads the result once, after the completion. A task would be garbage.
        _handling = Handle().GetAwaiter();
#pragma warning restore CA2012
        _times.Handled = pipeline.Clock.GetTimestamp();
        if (_handling.IsCompleted)
        {
            return true;
        }

        _handling.UnsafeOnCompleted(_onCompleted ??= OnCompleted);
        return false;
    }

    /// <summary>Returns the handler's response, or rethrows its exception. Call it once.</summary>
    public IApiMessage? TakeResponse()
    {
        ValueTaskAwaiter<IApiMessage?> handling = _handling;
        _handling = default;
        return handling.GetResult();
    }

    public void Finish(OutgoingResponse? response)
    {
        _times.Completed = pipeline.Clock.GetTimestamp();
        Response = response;
        IsDone = true;
    }

    /// <summary>Records the request's statistics after the sink has received the response.</summary>
    public void Sent()
    {
        Response = null;
        entry.StatsOf(context.Version).Record(_times, ThrottleMs, pipeline.Clock);
    }

    private ValueTask<IApiMessage?> Handle()
    {
        try
        {
            return pipeline.Intercept(context, body, entry.Handler);
        }
        catch (Exception error) when (error is not InvariantViolationException)
        {
            return ValueTask.FromException<IApiMessage?>(error);
        }
    }

    private void OnCompleted() => pipeline.Completed(this);
}
