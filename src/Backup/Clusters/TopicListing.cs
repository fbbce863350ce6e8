using KRaftSharp.Client;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Backup.Clusters;

/// <summary>Lists the topics of the cluster that a backup reads. Thread-safe.</summary>
/// <remarks>A broker that has just started and waits for its controller lists no topics. A backup must not conclude
/// that all were deleted. So an empty list counts only after it has lasted for a while: 30 seconds if the previous list
/// had topics.</remarks>
internal sealed class TopicListing(ClusterLink link)
{
    private const int DoubtAfterTopicsMs = 30_000;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private volatile int _doubtMs = ForeignLog.DoubtMs;

    /// <summary>Lists the topics after a broker has not known a partition. If the list has only its topic, that can be
    /// the view of a broker that is cut off, so every broker is asked.</summary>
    public async Task<IReadOnlyList<TopicView>> ListAsync(TopicPartition unknown, CancellationToken cancellation)
    {
        IReadOnlyList<TopicView> topics = await ListAsync(cancellation);
        if (!topics.Any(topic => topic.Name == unknown.Topic && topic.Find(unknown.Partition) is null))
        {
            return topics;
        }

        await link.FollowNewestBrokerAsync([unknown.Topic], cancellation);
        return await ListAsync(cancellation);
    }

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
