using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Keeps one <see cref="ReplicaFetcher"/> for each broker that this node follows.</summary>
internal sealed class FetcherManager : IFollowedPartitions, IDisposable
{
    private readonly FetcherServices _services;
    private readonly Strand _strand;
    private readonly SortedDictionary<int, ReplicaFetcher> _fetchers = [];
    private readonly Dictionary<Partition, int> _leaders = [];
    private bool _isClosed;

    public FetcherManager(FetcherServices services)
    {
        _services = services;
        _strand = new Strand { OnFatalError = services.OnStorageError };
    }

    public void Follow(Partition partition, int leaderId, int leaderEpoch) => _strand.Post(() =>
    {
        if (_isClosed)
        {
            return;
        }

        if (_leaders.TryGetValue(partition, out int former) && former != leaderId)
        {
            _fetchers[former].Remove(partition);
        }

        _leaders[partition] = leaderId;
        if (!_fetchers.TryGetValue(leaderId, out ReplicaFetcher? fetcher))
        {
            fetcher = new ReplicaFetcher(leaderId, _services);
            _fetchers.Add(leaderId, fetcher);
        }

        fetcher.Add(partition, leaderEpoch);
    });

    public void Unfollow(Partition partition) => _strand.Post(() =>
    {
        if (_leaders.Remove(partition, out int leaderId))
        {
            _fetchers[leaderId].Remove(partition);
        }
    });

    /// <summary>Replaces the fetcher of a leader, because it waits for a replica whose disk hangs.</summary>
    /// <remarks>Each partition joins the new fetcher from its own strand, so those that hang stay out.</remarks>
    public void Replace(int leaderId) => _strand.Post(() =>
    {
        if (_fetchers.Remove(leaderId, out ReplicaFetcher? held))
        {
            held.Dispose();
            List<Partition> followed = [.. _leaders.Keys.Where(partition => _leaders[partition] == leaderId)];
            followed.ForEach(partition => _leaders.Remove(partition));
            followed.ForEach(static partition => partition.RefreshFetching());
        }
    });

    /// <summary>Retries unreachable leaders after a change of the broker metadata.</summary>
    public void BrokersChanged() => _strand.Post(() =>
    {
        foreach (ReplicaFetcher fetcher in _fetchers.Values)
        {
            fetcher.RetryNow();
        }
    });

    public void Dispose() => _strand.Post(() =>
    {
        _isClosed = true;
        foreach (ReplicaFetcher fetcher in _fetchers.Values)
        {
            fetcher.Dispose();
        }

        _fetchers.Clear();
        _leaders.Clear();
    });
}
