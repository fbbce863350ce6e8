using System.Collections.Concurrent;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>The open connections of one kind of listener. The <c>DiskMonitor</c> uses it to find those that wait for a
/// hanging disk, and closes them.</summary>
/// <remarks>Such a connection cannot get a response, not even a timeout: the hanging write still uses the bytes of its
/// request, and may block the connection's strand. After the close, the client looks for the leader again. See "A disk
/// that hangs" in docs/internals/threads.md.</remarks>
internal sealed class OpenPipelines
{
    private readonly ConcurrentDictionary<RequestPipeline, Sighting?> _open = new();

    /// <summary>Any thread.</summary>
    public void Add(RequestPipeline pipeline) => _open[pipeline] = null;

    /// <summary>Any thread.</summary>
    public void Remove(RequestPipeline pipeline) => _open.TryRemove(pipeline, out _);

    /// <summary>Returns the connections to close, among those whose oldest request is the same as at the last call.
    /// One caller at a time.</summary>
    /// <param name="hasLeaderMoved">True if waiting is useless, because another broker has taken over.</param>
    public List<RequestPipeline> FindStuck(bool hasLeaderMoved)
    {
        List<RequestPipeline> stuck = [];
        foreach ((RequestPipeline pipeline, Sighting? last) in _open)
        {
            Sighting? now = pipeline.Oldest is { } oldest ? new Sighting(oldest, pipeline.RunningCallback) : null;
            _open.TryUpdate(pipeline, now, last);
            if (now is not null && now.Request == last?.Request && ShouldClose(
                now.Request.Entry.Key, isBlocked: now.Callback is not null && now == last, hasLeaderMoved))
            {
                stuck.Add(pipeline);
            }
        }

        return [.. stuck.OrderBy(static pipeline => pipeline.Connection.Id)];
    }

    private static bool ShouldClose(ApiKey key, bool isBlocked, bool hasLeaderMoved) => key switch
    {
        // A fetch's thread can end up running a producer's write, and hang in it. That holds up the other partitions of
        // the fetch, and a fetch is safe to repeat. So it is closed even if no leader has moved.
        ApiKey.Fetch => isBlocked,
        ApiKey.ShareFetch or ApiKey.JoinGroup or ApiKey.SyncGroup => isBlocked && hasLeaderMoved,
        _ => hasLeaderMoved,
    };

    private sealed record Sighting(PendingRequest Request, int? Callback);
}
