using KRaftSharp.Client.Metadata;

namespace KRaftSharp.Client.Consumer;

/// <summary>Refreshes a consumer's metadata on demand or when it is old. Owned by the polling caller.</summary>
internal sealed class MetadataRefresher(ClusterClient cluster)
{
    private Task? _refresh;
    private volatile KafkaException? _bootstrapError;
    private bool _isWanted;
    private long _atMs;

    public void RequestRefresh() => _isWanted = true;

    /// <summary>Returns the view of a partition with a leader. Otherwise requests metadata and returns null.</summary>
    public PartitionView? LeaderOf(TopicPartition partition, ClusterView? metadata = null)
    {
        metadata ??= cluster.View;
        if (metadata.Find(partition) is { LeaderId: >= 0 } view && metadata.Brokers.ContainsKey(view.LeaderId))
        {
            return view;
        }

        cluster.Waits.NoteNoLeader(partition, metadata);
        _isWanted = true;
        return null;
    }

    /// <exception cref="KafkaException">The bootstrap servers are unusable; the next call tries again.</exception>
    public void RefreshIfNeeded(long nowMs, Inbox inbox, ref long nextMs)
    {
        ClientOptions options = cluster.Options;
        bool isBootstrapping = !cluster.Bootstrap.IsComplete;
        if (isBootstrapping && _bootstrapError is { } error)
        {
            _bootstrapError = null;
            throw error;
        }

        if (!_isWanted && !isBootstrapping
            && nowMs - cluster.RefreshedAtMs < (long)options.MetadataMaxAge.TotalMilliseconds)
        {
            return;
        }

        if (_refresh is { IsCompleted: false })
        {
            return;
        }

        if (nowMs < _atMs)
        {
            nextMs = Math.Min(nextMs, _atMs);
            return;
        }

        _isWanted = false;
        _atMs = nowMs + (long)options.RetryBackoff.TotalMilliseconds;
        _refresh = RefreshAsync(nowMs);
        _refresh.ThenWake(inbox.Wake);
    }

    private async Task RefreshAsync(long startMs)
    {
        try
        {
            await cluster.RefreshAsync().NoContext();
        }
        catch (KafkaException error)
        {
            _bootstrapError = error.IsRetriable ? cluster.Bootstrap.ErrorSince(startMs) : error;
        }
        catch (ObjectDisposedException)
        {
            // The consumer is closing.
        }
    }
}
