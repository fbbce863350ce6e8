using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Quorum.Controller.State;

namespace KRaftSharp.Quorum.Controller;

/// <summary>An ordered queue of responses that wait for their records to commit.</summary>
/// <remarks>The controller decides with records that are not committed yet. Say it has appended the topic <c>orders</c>
/// at offset 100, and a second request to create that topic arrives. The response "already exists" has no records, but
/// it would be false if offset 100 never committed. So each response waits for all records that were appended before
/// it. Belongs to the controller's strand.</remarks>
internal sealed class PendingResponses
{
    private readonly Queue<Waiting> _waiting = new();
    private List<Action> _postponed = [];
    private long _lastOffset = -1;

    /// <summary>Sends the response once <paramref name="offset"/> is committed. A response without records waits for
    /// the earlier responses, because it may reflect their changes.</summary>
    /// <param name="offset">The offset of the last record, or null if there are no records.</param>
    public void Add(long? offset, IApiMessage request, IApiMessage response, TaskCompletionSource<IApiMessage> done)
    {
        if (offset is null && _waiting.Count == 0)
        {
            done.TrySetResult(response);
            return;
        }

        _lastOffset = Math.Max(_lastOffset, offset ?? _lastOffset);
        _waiting.Enqueue(new Waiting(_lastOffset, request, response, done));
    }

    /// <summary>Keeps a request that cannot be decided yet (<see cref="ControllerDecision.Premature"/>). The next
    /// <see cref="Resume"/> decides it again.</summary>
    public void Postpone(Action decide) => _postponed.Add(decide);

    public void Resume()
    {
        if (_postponed.Count > 0)
        {
            (List<Action> due, _postponed) = (_postponed, []);
            due.ForEach(decide => decide());
        }
    }

    /// <summary>Completes the responses whose records are below <paramref name="endOffset"/>.</summary>
    public void Commit(long endOffset)
    {
        while (_waiting.TryPeek(out Waiting? first) && first.Offset < endOffset)
        {
            _waiting.Dequeue();
            first.Done.TrySetResult(first.Response);
        }
    }

    /// <summary>Fails all pending responses. Their records may still commit.</summary>
    public void FailAll(ApiError error)
    {
        _lastOffset = -1;
        while (_waiting.TryDequeue(out Waiting? waiting))
        {
            waiting.Done.TrySetResult(ErrorResponses.Create(waiting.Request, error.Code, error.Message));
        }

        Resume();
    }

    private sealed record Waiting(
        long Offset, IApiMessage Request, IApiMessage Response, TaskCompletionSource<IApiMessage> Done);
}
