using System.Runtime.InteropServices;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Keeps up to <see cref="FetcherCount"/> fetchers for each broker that this node follows, and as many for
/// the replicas that catch up.</summary>
/// <remarks>Producers wait for the first kind. On connections of their own, they never wait for old records to be read,
/// sent or written.</remarks>
internal sealed class FetcherManager : IFollowedPartitions, IDisposable
{
    private readonly FetcherServices _services;
    private readonly Strand _strand;
    private readonly SortedDictionary<(int Leader, bool IsBacklog, int Index), ReplicaFetcher> _fetchers = [];
    private readonly Dictionary<Partition, Place> _places = [];
    private readonly SortedDictionary<int, LeaderLoad> _loads = [];
    private FetcherCount _count = new(1, 1);
    private bool _isClosed;

    public FetcherManager(FetcherServices services)
    {
        _services = services;
        _strand = new Strand { OnFatalError = services.OnStorageError };
    }

    public void UseTier(ITieredFollowers followers) => _services.Tier = followers;

    public void Follow(Partition partition, int leaderId, int leaderEpoch, bool isInSync) => _strand.Post(() =>
    {
        if (_isClosed)
        {
            return;
        }

        Place place = new(leaderId, leaderEpoch, FetcherFor(partition, leaderId, isInSync));
        if (_places.TryGetValue(partition, out Place former) && former.Fetcher != place.Fetcher)
        {
            former.Fetcher.Remove(partition);
        }

        _places[partition] = place;
        place.Fetcher.Add([(partition, leaderEpoch)]);
    });

    public void Unfollow(Partition partition) => _strand.Post(() =>
    {
        if (_places.Remove(partition, out Place place))
        {
            place.Fetcher.Remove(partition);
        }
    });

    /// <summary>Replaces the fetchers of a leader, because one waits for a replica whose disk hangs.</summary>
    /// <remarks>Each partition joins its new fetcher from its own strand, so those that hang stay out.</remarks>
    public void Replace(int leaderId) => _strand.Post(() =>
    {
        foreach (var key in _fetchers.Keys.Where(key => key.Leader == leaderId).ToArray())
        {
            _fetchers[key].Dispose();
            _fetchers.Remove(key);
        }

        List<Partition> followed = PartitionsOf(leaderId);
        followed.ForEach(partition => _places.Remove(partition));
        followed.ForEach(static partition => partition.RefreshFetching());
    });

    /// <summary>Applies the current numbers. They change with num.replica.fetchers (KIP-226), and with the size of the
    /// cluster.</summary>
    public void Resize(FetcherCount count) => _strand.Post(() =>
    {
        if (count != _count)
        {
            _count = count;
            _loads.Keys.ToList().ForEach(Regroup);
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
        _places.Clear();
    });

    // Kafka adds the partition to the hash. With three brokers and three fetchers, one fetcher then gets all partitions
    // of a topic that a broker leads. Steps of the golden ratio spread such strides.
    internal static int IndexOf(TopicPartition partition, int count)
    {
        uint topic = Crc32C.Compute(MemoryMarshal.AsBytes(partition.Topic.AsSpan()));
        uint turn = unchecked(topic + ((uint)partition.Partition * 0x9E3779B9));
        return (int)((turn * (long)count) >> 32);
    }

    private List<Partition> PartitionsOf(int leaderId) =>
        [.. _places.Where(place => place.Value.Leader == leaderId).Select(static place => place.Key)];

    private ReplicaFetcher FetcherFor(Partition partition, int leaderId, bool isInSync)
    {
        if (!_loads.TryGetValue(leaderId, out LeaderLoad? load))
        {
            load = new LeaderLoad(() => _strand.Post(() => Regroup(leaderId)));
            _loads.Add(leaderId, load);
        }

        var key = (leaderId, !isInSync, IndexOf(partition.TopicPartition, load.IsBusy ? _count.Busy : _count.Quiet));
        if (!_fetchers.TryGetValue(key, out ReplicaFetcher? fetcher))
        {
            fetcher = new ReplicaFetcher(leaderId, isInSync, load, _services);
            _fetchers.Add(key, fetcher);
        }

        return fetcher;
    }

    /// <summary>Distributes the partitions of a leader over its current number of fetchers.</summary>
    /// <remarks>A request that waits at the leader would delay the partitions that it lacks. So a fetcher that gains
    /// some is emptied first, which ends its request, and then gets all of its partitions at once.</remarks>
    private void Regroup(int leaderId)
    {
        var groups = PartitionsOf(leaderId)
            .GroupBy(partition => FetcherFor(partition, leaderId, _places[partition].Fetcher.IsInSync))
            .Where(group => group.Any(partition => _places[partition].Fetcher != group.Key)).ToList();
        foreach (IGrouping<ReplicaFetcher, Partition> group in groups)
        {
            foreach (Partition partition in group)
            {
                _places[partition].Fetcher.Remove(partition);
                _places[partition] = _places[partition] with { Fetcher = group.Key };
            }
        }

        groups.ForEach(group => group.Key.Add([.. group.Select(one => (one, _places[one].LeaderEpoch))]));
    }

    private readonly record struct Place(int Leader, int LeaderEpoch, ReplicaFetcher Fetcher);
}
