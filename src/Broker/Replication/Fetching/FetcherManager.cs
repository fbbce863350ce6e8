using System.Runtime.InteropServices;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Keeps up to num.replica.fetchers fetchers for each broker that this node follows, and as many for
/// the replicas that catch up.</summary>
/// <remarks>Producers wait for the first kind. On connections of their own, they never wait for old records to be read,
/// sent or written.</remarks>
internal sealed class FetcherManager : IFollowedPartitions, IDisposable
{
    private readonly FetcherServices _services;
    private readonly Strand _strand;
    private readonly SortedDictionary<(int Leader, int Index), ReplicaFetcher> _fetchers = [];
    private readonly Dictionary<Partition, (int Leader, int Index)> _places = [];
    private int _count = 1;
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

        (int, int) place = (leaderId, IndexOf(partition.TopicPartition, _count) + (isInSync ? 0 : _count));
        if (_places.TryGetValue(partition, out (int, int) former) && former != place)
        {
            _fetchers[former].Remove(partition);
        }

        _places[partition] = place;
        if (!_fetchers.TryGetValue(place, out ReplicaFetcher? fetcher))
        {
            fetcher = new ReplicaFetcher(leaderId, _services);
            _fetchers.Add(place, fetcher);
        }

        fetcher.Add(partition, leaderEpoch, isInSync);
    });

    public void Unfollow(Partition partition) => _strand.Post(() =>
    {
        if (_places.Remove(partition, out (int, int) place))
        {
            _fetchers[place].Remove(partition);
        }
    });

    /// <summary>Replaces the fetchers of a leader, because one waits for a replica whose disk hangs.</summary>
    public void Replace(int leaderId) => _strand.Post(() => Renew(place => place.Leader == leaderId));

    /// <summary>Applies the current num.replica.fetchers, which can change while the node runs (KIP-226).</summary>
    public void Resize(int count) => _strand.Post(() =>
    {
        if (count != _count)
        {
            _count = count;
            Renew(static _ => true);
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

    /// <remarks>Each partition joins its new fetcher from its own strand, so those that hang stay out.</remarks>
    private void Renew(Func<(int Leader, int Index), bool> isReplaced)
    {
        foreach ((int, int) place in _fetchers.Keys.Where(isReplaced).ToArray())
        {
            _fetchers[place].Dispose();
            _fetchers.Remove(place);
        }

        List<Partition> followed = [.. _places.Keys.Where(partition => isReplaced(_places[partition]))];
        followed.ForEach(partition => _places.Remove(partition));
        followed.ForEach(static partition => partition.RefreshFetching());
    }
}
