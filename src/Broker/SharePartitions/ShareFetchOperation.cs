using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Broker.Replication.Remote;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>One share fetch. It acquires records as soon as there are enough, and is parked until then.</summary>
/// <remarks>Owned by the group's strand. Any thread may wake it.</remarks>
internal sealed class ShareFetchOperation : IWaiter
{
    private readonly LocalShareGroup _group;
    private readonly ShareFetchOptions _fetch;
    private readonly List<SharePartition> _partitions = [];
    private readonly List<SharePartResult> _failed = [];
    private readonly Action<IReadOnlyList<SharePartResult>> _done;
    private RemoteParts? _remote;
    private bool _isMoving;
    private volatile bool _isDone;
    private volatile bool _isExpired;

    /// <param name="done">Called once, on the group's strand.</param>
    public ShareFetchOperation(
        LocalShareGroup group, ShareFetchOptions fetch, IEnumerable<TopicIdPartition> partitions,
        Action<IReadOnlyList<SharePartResult>> done)
    {
        _group = group;
        _fetch = fetch;
        _done = done;
        foreach (TopicIdPartition name in partitions)
        {
            (SharePartition? found, ErrorCode error) = Find(name);
            if (found is not null)
            {
                _partitions.Add(found);
            }
            else
            {
                _failed.Add(SharePartResult.Failed(name, error));
            }
        }
    }

    public bool IsDone => _isDone;

    /// <summary>The time for which the fetch stays parked. It is known after <see cref="Start"/>.</summary>
    public int MaxWaitMs => Math.Max(_fetch.MaxWaitMs, _remote?.MaxWaitMs ?? 0);

    public bool IsFor(SharePartition partition) => _partitions.Contains(partition);

    public bool IsForAny(HashSet<SharePartition> partitions) => _partitions.Exists(partitions.Contains);

    /// <summary>Tries to complete the fetch. Returns true if it is parked.</summary>
    public bool Start()
    {
        if (_partitions.Count == 0 || _fetch.MaxRecords <= 0 || _fetch.MaxBytes <= 0)
        {
            Finish(_failed);
        }
        else
        {
            CompleteOrPark();
        }

        return !_isDone;
    }

    public void Wake()
    {
        if (!_isDone)
        {
            _group.Post(CompleteOrPark);
        }
    }

    public void Expire()
    {
        _isExpired = true;
        Wake();
    }

    /// <summary>Completes the fetch if there is enough data, otherwise parks it. On the strand.</summary>
    public void CompleteOrPark()
    {
        if (_isDone || _isMoving)
        {
            return;
        }

        // If the read may wait for the disk, the group's strand moves to one of the threads for reading old records.
        // Then only this group waits for the disk.
        if (_partitions.Exists(NeedsDisk))
        {
            _isMoving = true;
            _group.PostSlow(TakeOrPark);
        }
        else
        {
            TakeOrPark();
        }
    }

    private bool NeedsDisk(SharePartition from) => from.IsActive
        && PartitionReader.ForConsumer(from.Partition, _group.Options.IsReadCommitted).NeedsDisk(from.State.NextOffset);

    private void TakeOrPark()
    {
        _isMoving = false;

        // Watch the logs first, so that a change after the check reaches the group, which then runs this fetch again.
        foreach (SharePartition partition in _partitions)
        {
            partition.Watch(partition.Error == ErrorCode.None ? partition.Partition.Consumers : null);
        }

        if (TryTake())
        {
            return;
        }

        _group.Wait(this);
        _remote?.Gates.ForEach(gate => gate.Park(this, RemoteFetch.PendingVersion));
    }

    private bool TryTake()
    {
        ShareGroupOptions options = _group.Options;
        List<SharePartition> open = [];
        bool hasFailed = false;
        foreach (SharePartition partition in _partitions)
        {
            if (partition.IsActive && !partition.IsLeader)
            {
                partition.Fence(ErrorCode.NotLeaderOrFollower);
                _group.Drop(partition);
            }

            hasFailed |= partition.Error != ErrorCode.None;
            if (partition.IsActive && partition.State.MayAcquire(options.Limits))
            {
                open.Add(partition);
            }
        }

        bool allFailed = hasFailed && _partitions.TrueForAll(static partition => partition.Error != ErrorCode.None);
        bool hasRemoteResult = ReadRemote(open, options);
        bool isWaitingForStore = _remote is { Gates.Count: > 0 };
        bool mayWait = !_isExpired && !allFailed && !hasRemoteResult && (_fetch.MaxWaitMs > 0 || isWaitingForStore);

        // While a read from tiered storage is pending, any local record is enough for a response, so that local records
        // never wait for remote ones.
        if (mayWait && (open.Count == 0 || !HasEnough(open, options, isWaitingForStore ? 1 : _fetch.MinBytes)))
        {
            return false;
        }

        if (_isExpired)
        {
            _remote?.Expire();
        }

        List<SharePartResult> results = [.. _failed];
        foreach (SharePartition partition in _partitions)
        {
            if (partition.Error != ErrorCode.None)
            {
                results.Add(SharePartResult.Failed(NameOf(partition), partition.Error));
            }
        }

        Take(open, options, results);
        Finish(results);
        return true;
    }

    /// <summary>Starts or continues the reads from tiered storage. Returns true if one has a result.</summary>
    private bool ReadRemote(List<SharePartition> open, ShareGroupOptions options)
    {
        _remote?.NextRound();
        for (int i = 0; i < open.Count; i++)
        {
            PartitionReader reader = PartitionReader.ForConsumer(open[i].Partition, options.IsReadCommitted);
            if (reader.IsRemote(open[i].State.NextOffset))
            {
                _remote ??= new RemoteParts(open[i].Partition.Services.RemoteReads);
                ShareLogReader.ReadRemote(open[i], reader, _remote, Budget(i, open.Count));
            }
        }

        return _remote is { HasResult: true };
    }

    private void Take(List<SharePartition> open, ShareGroupOptions options, List<SharePartResult> results)
    {
        long taken = 0;
        bool isFirst = true;
        for (int i = 0; i < open.Count; i++)
        {
            SharePartResult result = ShareLogReader.Acquire(
                open[i], _fetch, options, _remote, Budget(i, open.Count), isFirst,
                (int)Math.Max(0, _fetch.MaxRecords - taken));
            open[i].Partition.Traffic.Fetched(result.Records.Length, isFollower: false);
            isFirst &= result.Records.Length == 0;
            taken += result.Acquired.Count == 0 ? 0 : result.Acquired.Sum(static range => range.Count);
            results.Add(result);
            if (result.Error == ErrorCode.NotLeaderOrFollower)
            {
                open[i].Fence(result.Error);
                _group.Drop(open[i]);
            }
        }
    }

    /// <summary>Splits the byte limit evenly. The first partition gets the remainder.</summary>
    private int Budget(int index, int count) => index == 0
        ? (_fetch.MaxBytes / count) + (_fetch.MaxBytes % count)
        : _fetch.MaxBytes / count;

    private bool HasEnough(List<SharePartition> open, ShareGroupOptions options, int minBytes)
    {
        long total = 0;
        for (int i = 0; i < open.Count; i++)
        {
            long offset = open[i].State.NextOffset;
            PartitionReader reader = PartitionReader.ForConsumer(open[i].Partition, options.IsReadCommitted);
            if (offset < reader.StartOffset)
            {
                return true;
            }

            total += reader.Measure(offset, Budget(i, open.Count));
            if (total >= minBytes && total > 0)
            {
                return true;
            }
        }

        return minBytes <= 0;
    }

    private (SharePartition? Partition, ErrorCode Error) Find(TopicIdPartition name) => _fetch.MayRead switch
    {
        null => _group.FindOrLoad(name),
        var mayRead when _group.Services.Image().Topics.TryGet(name.TopicId, out var topic) =>
            mayRead(topic.Name) ? _group.FindOrLoad(name) : (null, ErrorCode.TopicAuthorizationFailed),
        _ => (null, ErrorCode.UnknownTopicId),
    };

    private void Finish(IReadOnlyList<SharePartResult> results)
    {
        _isDone = true;
        _remote?.Dispose();
        _done(results);
    }

    private static TopicIdPartition NameOf(SharePartition partition) =>
        new(partition.Key.TopicId, partition.Key.Partition);
}
