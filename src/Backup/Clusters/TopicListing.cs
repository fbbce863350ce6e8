using KRaftSharp.Client.Metadata;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Backup.Clusters;

/// <summary>Lists the topics of a source. An empty list counts only when it lasts, because a broker that waits for
/// its controller gives it too. Thread-safe.</summary>
internal sealed class TopicListing(ClusterLink link)
{
    private const int DoubtAfterTopicsMs = 30_000;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private volatile int _doubtMs = ForeignLog.DoubtMs;

    public async Task<IReadOnlyList<TopicView>> ListAsync(CancellationToken cancellation)
    {
        TimeProvider time = link.Services.Time;
        IReadOnlyList<TopicView> topics = await link.ListTopicsAsync(cancellation);
        for (long startMs = time.MonotonicMs(); topics.Count == 0 && time.MonotonicMs() - startMs < _doubtMs;)
        {
            await Task.Delay(Pause, time, cancellation);
            topics = await link.ListTopicsAsync(cancellation);
        }

        _doubtMs = topics.Count > 0 ? DoubtAfterTopicsMs : 0;
        return topics;
    }
}
