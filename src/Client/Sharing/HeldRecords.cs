using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Sharing;

/// <summary>The records that a share consumer has acquired, which means that a broker has locked them for it. Some are
/// buffered for a later poll, oldest first. The others are with the application until it acknowledges them.</summary>
internal sealed class HeldRecords
{
    // A record that has waited for less than this in the buffer counts as having a whole lock.
    private const int FreshMs = 100;

    private readonly Dictionary<(TopicPartition Partition, long Offset), HeldRecord> _held = [];
    private readonly LinkedList<HeldRecord> _ready = [];
    private readonly List<HeldRecord> _delivered = [];

    public int ReadyCount => _ready.Count;

    /// <summary>The number of records that the application has, with or without a renewal.</summary>
    public int InUseCount => _held.Count - _ready.Count;

    /// <summary>The time until which buffered records are kept for an application that does not poll.</summary>
    public long ReadyNeededUntilMs { get; set; }

    /// <summary>The delivered records that are not acknowledged.</summary>
    public IReadOnlyList<HeldRecord> Delivered => _delivered;

    public HeldRecord? Find(TopicPartition partition, long offset) => _held.GetValueOrDefault((partition, offset));

    public bool HasAnyOf(int nodeId) => _held.Values.Any(held => held.NodeId == nodeId);

    /// <summary>Returns the records whose lock is still valid, but would end too early without a renewal.</summary>
    public IEnumerable<HeldRecord> Renewable(long nowMs) => _held.Values.Where(held => nowMs < held.LockedUntilMs
        && held.LockedUntilMs < (held.State == HeldState.Ready ? ReadyNeededUntilMs : held.NeededUntilMs));

    /// <summary>Adds an acquired record. A buffered copy is replaced; a delivered one is not delivered again.</summary>
    public void Acquire(SharedPartition partition, ConsumerRecord record, int nodeId, long lockedUntilMs)
    {
        var key = (partition.Name, record.Offset);
        if (_held.TryGetValue(key, out HeldRecord? held) && held.Partition == partition
            && held.Record.LeaderEpoch == record.LeaderEpoch)
        {
            if (held.State == HeldState.Ready)
            {
                held.Record = record;
            }
        }
        else
        {
            if (held is not null)
            {
                Drop(held); // belongs to a deleted topic, or to a log that an unclean election has truncated
            }

            held = new HeldRecord(partition, record);
            _held.Add(key, held);
            _ready.AddLast(held);
        }

        (held.NodeId, held.LockedUntilMs, held.DeliveryCount) = (nodeId, lockedUntilMs, record.DeliveryCount ?? 1);
    }

    /// <summary>Takes the next records for the application.</summary>
    /// <param name="holdMs">The time that the application gets for them; null for as long as it needs.</param>
    public List<ConsumerRecord> Take(int maxRecords, long nowMs, int? holdMs)
    {
        List<ConsumerRecord> taken = [];
        while (taken.Count < maxRecords && _ready.First is { } first)
        {
            _ready.RemoveFirst();
            HeldRecord held = first.Value;

            // Skip a record whose lock has expired only if the broker is sure to deliver it again. If this may be its
            // last attempt, return it anyway: processing it twice is better than never processing it.
            if (held.WillComeAgain(nowMs))
            {
                _held.Remove((held.Partition.Name, held.Record.Offset));
                continue;
            }

            if (holdMs is { } limitMs)
            {
                (held.State, held.NeededUntilMs) = (HeldState.Delivered, nowMs + limitMs - FreshMs);
                _delivered.Add(held);
            }
            else
            {
                (held.State, held.NeededUntilMs) = (HeldState.Renewed, long.MaxValue);
            }

            taken.Add(held.Record);
        }

        return taken;
    }

    /// <summary>Marks a record as renewed, so that it does not block the next poll.</summary>
    public void Renew(HeldRecord held)
    {
        _delivered.Remove(held);
        held.State = HeldState.Renewed;
    }

    /// <summary>Stops tracking a record.</summary>
    public void Drop(HeldRecord held)
    {
        if (_held.Remove((held.Partition.Name, held.Record.Offset)))
        {
            _ = held.State == HeldState.Ready ? _ready.Remove(held) : _delivered.Remove(held);
        }
    }

    /// <summary>Removes and returns all delivered records.</summary>
    public IReadOnlyList<HeldRecord> DropDelivered()
    {
        HeldRecord[] all = [.. _delivered];
        _delivered.Clear();
        foreach (HeldRecord held in all)
        {
            _held.Remove((held.Partition.Name, held.Record.Offset));
        }

        return all;
    }

    /// <summary>Notes that a broker has given up its locks, and drops the buffered records among them.</summary>
    /// <param name="partition">Null for all partitions of the broker.</param>
    public void LoseLocks(int nodeId, SharedPartition? partition = null)
    {
        foreach (HeldRecord held in _held.Values
            .Where(held => held.NodeId == nodeId && (partition is null || held.Partition == partition)).ToList())
        {
            held.LockedUntilMs = long.MinValue;
            if (held.State == HeldState.Ready)
            {
                Drop(held);
            }
        }
    }
}
