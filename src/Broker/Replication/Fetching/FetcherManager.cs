using System.Runtime.InteropServices;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Assigns each followed partition to a <see cref="ReplicaFetcher"/>, and creates the fetchers.</summary>
/// <remarks>
/// <para>For each leading broker there are two kinds of fetchers, each on its own connection: for replicas that are in
/// sync, and for replicas that catch up. Producers with acks=all wait for the first kind. If a new replica with 100 GB
/// to copy shared their requests, each write would wait until megabytes of old records were read, sent and written. A
/// replica changes to the first kind when it reaches the high watermark.</para>
/// <para><see cref="FetcherCount"/> says how many fetchers of each kind a leader gets. See "Replication" in
/// docs/internals/broker.md.</para>
/// </remarks>
internal sealed class FetcherManager : IFollowedPartitions, IDisposable
{
    private readonly FetcherServices _services;
    private readonly Strand _strand;
    private readonly SortedDictionary<(int Leader, bool IsBacklog, int Index), ReplicaFetcher> _fetchers = [];
    private readonly Dictionary<Partition, Place> _places = [];
    private readonly SortedDictionary<int, LeaderLoad> _loads = [];
    private FetcherCount _count = FetcherCount.Exactly(1);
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

    /// <summary>Replaces all fetchers of a leader, because one of them is waiting for a replica whose disk
    /// hangs.</summary>
    /// <remarks>Each partition joins its new fetcher from its own strand. So a partition whose strand is blocked by the
    /// disk stays out, and cannot hold up the new fetcher.</remarks>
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

    /// <summary>Sets the number of fetchers for each leader. It changes with num.replica.fetchers (KIP-226), and with
    /// the size of the cluster.</summary>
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

    // Kafka adds the partition's number to the hash of the topic. With three brokers, each leads every third partition,
    // so one of three fetchers would get all of them. Multiplying the number by the golden ratio spreads such regular
    // steps over all fetchers.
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

        var key = (leaderId, !isInSync, IndexOf(partition.TopicPartition, load.Choose(_count)));
        if (!_fetchers.TryGetValue(key, out ReplicaFetcher? fetcher))
        {
            fetcher = new ReplicaFetcher(leaderId, isInSync, load, _services);
            _fetchers.Add(key, fetcher);
        }

        return fetcher;
    }

    /// <summary>Distributes the partitions of a leader over its current number of fetchers.</summary>
    /// <remarks>A fetch that is parked at the leader does not name the partitions that its fetcher gains, and they
    /// would have to wait until it returns. So a fetcher that gains partitions first loses all of its own, which ends
    /// its request, and then gets the whole new set at once.</remarks>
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
