using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Replication.Sessions;

/// <summary>The leader side of an incremental fetch session (KIP-227): the client's partitions and their read
/// order.</summary>
/// <remarks>
/// <para>A follower of 10,000 partitions would otherwise name all of them in each request, and get all of them in each
/// response. With a session, the leader remembers the list. A request names only the partitions whose offsets have
/// changed, and a response has only those with news.</para>
/// <para>For a follower, the leader does not even look at the idle partitions. It reads the active ones: those that the
/// request names, and those in the follower's <see cref="RecentChanges"/>.</para>
/// <para>One request at a time holds the session, from <see cref="TryEnter"/> until its response is built. A partition
/// that returned records moves to the end of the order, so that the size limits starve no partition.</para>
/// </remarks>
internal sealed class FetchSession(int id, bool isFollower, bool usesTopicIds)
{
    // A periodic scan looks at all entries of the session. At this number of entries per millisecond, the scans take
    // about 1 % of a core.
    private const int ScannedPerMs = 20;
    private const int MinScansPerLagTime = 8;

    private readonly Dictionary<FetchKey, int> _indexes = [];
    private readonly List<FetchEntry> _entries = [];
    private readonly List<FetchEntry> _active = [];
    private long _nextScanMs = long.MinValue;
    private long _nextChange;
    private long _lastReadOrder;
    private int _held;
    private long _lastUsedMs;

    public int Id => id;

    public bool IsFollower => isFollower;

    public bool UsesTopicIds => usesTopicIds;

    /// <summary>The epoch that the next request must have.</summary>
    public int Epoch { get; private set; } = 1;

    public int Count => _entries.Count;

    /// <summary>An estimate of the memory that the entries need.</summary>
    public long SizeBytes { get; private set; }

    /// <summary>All partitions, unsorted. Only the request that holds the session may use them.</summary>
    public List<FetchEntry> Entries => _entries;

    /// <summary>The list in which a request puts the partitions that it reads. The request empties it first, and only
    /// the request that holds the session may use it.</summary>
    public List<FetchEntry> ReadList { get; private set; } = [];

    /// <summary>The monotonic time of the last request. Thread-safe.</summary>
    public long LastUsedMs => Volatile.Read(ref _lastUsedMs);

    public bool TryEnter(long nowMs)
    {
        Volatile.Write(ref _lastUsedMs, nowMs);
        return Interlocked.Exchange(ref _held, 1) == 0;
    }

    public void Leave() => Volatile.Write(ref _held, 0);

    public void Add(FetchEntry entry)
    {
        entry.ReadOrder = ++_lastReadOrder;
        _indexes.Add(entry.Key, _entries.Count);
        _entries.Add(entry);
        SizeBytes += entry.Key.SizeBytes;
    }

    /// <summary>Applies the added, changed and forgotten partitions of an incremental request.</summary>
    public void Update(FetchRequest request)
    {
        foreach (FetchRequest.FetchTopic topic in request.Topics)
        {
            foreach (FetchRequest.FetchPartition requested in topic.Partitions)
            {
                FetchKey key = KeyOf(topic.Topic, topic.TopicId, requested.Partition);
                if (!_indexes.TryGetValue(key, out int index))
                {
                    index = _entries.Count;
                    Add(new FetchEntry(key));
                }

                _entries[index].Update(requested, isFollower);
                Activate(_entries[index]);
            }
        }

        foreach (FetchRequest.ForgottenTopic topic in request.ForgottenTopicsData)
        {
            foreach (int partition in topic.Partitions)
            {
                Remove(KeyOf(topic.Topic, topic.TopicId, partition));
            }
        }

        if (request.ForgottenTopicsData.Count > 0)
        {
            _active.RemoveAll(static entry => !entry.IsActive);
            _active.Capacity = Math.Min(_active.Capacity, _entries.Capacity);
            ReadList = [];
        }
    }

    /// <summary>Returns the entries that a follower's fetch must look at, so that idle ones cost nothing.</summary>
    /// <remarks>A periodic scan makes all entries active. It reports the offsets of the idle partitions, so that the
    /// follower stays in their ISR, and it finds log starts that retention has moved.</remarks>
    public List<FetchEntry> ActiveEntries(RecentChanges changes, long nowMs, long lagTimeMaxMs)
    {
        long end = changes.End;
        if (nowMs >= _nextScanMs || !usesTopicIds || !TryActivate(changes, end))
        {
            _nextScanMs = nowMs + Math.Min(Count / ScannedPerMs, lagTimeMaxMs / MinScansPerLagTime);
            foreach (FetchEntry entry in _entries)
            {
                Activate(entry);
            }
        }

        _nextChange = end;
        return _active;
    }

    /// <summary>Takes the idle entries off the active list. Call this only after their offsets have been reported to
    /// the partitions.</summary>
    public void DeactivateIdle() => _active.RemoveAll(static entry => !(entry.IsActive = !entry.IsIdle));

    public void Advance() => Epoch = Epoch == int.MaxValue ? 1 : Epoch + 1;

    /// <summary>Moves an entry that returned records to the end of the read order.</summary>
    public void MoveToEnd(FetchEntry entry) => entry.ReadOrder = ++_lastReadOrder;

    public static FetchKey KeyOf(bool usesTopicIds, string name, Uuid topicId, int partition) =>
        usesTopicIds ? new FetchKey(null, topicId, partition) : new FetchKey(name, Uuid.Zero, partition);

    private FetchKey KeyOf(string name, Uuid topicId, int partition) =>
        KeyOf(usesTopicIds, name, topicId, partition);

    private bool TryActivate(RecentChanges changes, long end)
    {
        for (; _nextChange < end && changes.TryGet(_nextChange, out var changed); _nextChange++)
        {
            if (_indexes.TryGetValue(new FetchKey(null, changed.TopicId, changed.Index), out int index))
            {
                Activate(_entries[index]);
            }
        }

        return _nextChange == end;
    }

    private void Activate(FetchEntry entry)
    {
        if (!entry.IsActive)
        {
            entry.IsActive = true;
            _active.Add(entry);
        }
    }

    private void Remove(FetchKey key)
    {
        if (_indexes.TryGetValue(key, out int index))
        {
            _entries[index].IsActive = false;
            _entries[index] = _entries[^1];
            _indexes[_entries[index].Key] = index;
            _entries.RemoveAt(_entries.Count - 1);
            _indexes.Remove(key);
            SizeBytes -= key.SizeBytes;
            if (_entries.Count < _entries.Capacity / 4)
            {
                _entries.TrimExcess();
                _indexes.TrimExcess();
            }
        }
    }
}
