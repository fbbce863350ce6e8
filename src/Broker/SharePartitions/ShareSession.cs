using KRaftSharp.Broker.Topics;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>The partitions that a share group member fetches from this broker, kept between requests.</summary>
/// <remarks>A member with 2,000 partitions should not pay for all of them when one gets a job. So a fetch looks only at
/// the active partitions. A partition becomes idle when a fetch finds nothing in it to deliver, and active again when
/// its log or its records' states change.</remarks>
internal sealed class ShareSession
{
    public const int InitialEpoch = 0;
    public const int FinalEpoch = -1;

    // Requests can keep adding partitions. This limit is above any real assignment.
    private const int MaxPartitions = 100_000;

    private readonly Dictionary<TopicIdPartition, Entry> _entries = [];
    private readonly List<Entry> _active = [];
    private object? _terms;
    private long _lastOrder;

    public ShareSession(string memberId, long connectionId, IEnumerable<TopicIdPartition> partitions)
    {
        MemberId = memberId;
        ConnectionId = connectionId;
        foreach (TopicIdPartition partition in partitions)
        {
            Add(partition, isNew: false);
        }
    }

    public string MemberId { get; }

    public long ConnectionId { get; }

    /// <summary>The epoch expected in the next request.</summary>
    public int Epoch { get; private set; } = 1;

    public IReadOnlyCollection<TopicIdPartition> Partitions => _entries.Keys;

    /// <summary>The partitions that a fetch must look at, with the most recently served last.</summary>
    public IReadOnlyList<TopicIdPartition> Active =>
        [.. _active.OrderBy(static entry => entry.Order).Select(static entry => entry.Partition)];

    public int IdleCount => _entries.Count - _active.Count;

    public bool Has(TopicIdPartition partition) => _entries.ContainsKey(partition);

    /// <summary>Advances to the next session epoch.</summary>
    public void AdvanceEpoch() => Epoch = Epoch == int.MaxValue ? 1 : Epoch + 1;

    public void Update(IEnumerable<TopicIdPartition> wanted, IEnumerable<TopicIdPartition> forgotten)
    {
        foreach (TopicIdPartition partition in wanted)
        {
            Add(partition, isNew: true);
        }

        foreach (TopicIdPartition partition in forgotten)
        {
            _entries.Remove(partition, out Entry? entry);
            entry?.IsActive = false;
        }

        _active.RemoveAll(static entry => !entry.IsActive);
    }

    /// <summary>Takes the facts besides the partitions that decide a fetch's results, such as the ACLs. If they differ
    /// from those of the last fetch, all partitions become active.</summary>
    public void Apply(object terms)
    {
        if (!terms.Equals(_terms))
        {
            _terms = terms;
            foreach (TopicIdPartition partition in _entries.Keys)
            {
                Activate(partition);
            }
        }
    }

    public void Activate(TopicIdPartition partition)
    {
        if (_entries.GetValueOrDefault(partition) is { IsActive: false } entry)
        {
            entry.IsActive = true;
            _active.Add(entry);
        }
    }

    /// <summary>Makes partitions idle, except those that the next response must name.</summary>
    public void Deactivate(IEnumerable<TopicIdPartition> partitions)
    {
        foreach (TopicIdPartition partition in partitions)
        {
            if (_entries.GetValueOrDefault(partition) is { NeedsResponse: false } entry)
            {
                entry.IsActive = false;
            }
        }

        _active.RemoveAll(static entry => !entry.IsActive);
    }

    /// <summary>True if an incremental response must include the partition.</summary>
    public bool MustRespond(TopicIdPartition partition, bool hasRecords, bool hasError)
    {
        if (!_entries.TryGetValue(partition, out Entry? entry))
        {
            return hasRecords || hasError;
        }

        bool mustRespond = hasRecords || hasError || entry.NeedsResponse;
        entry.NeedsResponse = hasError;
        entry.Order = hasRecords ? ++_lastOrder : entry.Order;
        return mustRespond;
    }

    private void Add(TopicIdPartition partition, bool isNew)
    {
        if (!Has(partition) && _entries.Count < MaxPartitions)
        {
            _entries[partition] = new Entry(partition) { NeedsResponse = isNew, Order = ++_lastOrder };
            Activate(partition);
        }
    }

    private sealed class Entry(TopicIdPartition partition)
    {
        public TopicIdPartition Partition => partition;

        public long Order { get; set; }

        public bool IsActive { get; set; }

        /// <summary>True if the next response must include the partition even without records or an error.</summary>
        public bool NeedsResponse { get; set; }
    }
}
