using KRaftSharp.Broker.Coordination;

namespace KRaftSharp.Broker.Transactions;

/// <summary>The transactional ids of one shard, indexed so that a timer visits only those that it may change.</summary>
/// <remarks>Flink takes a new transactional id for each checkpoint, so nearly all ids of a shard can belong to ended
/// transactions. The frequent timers look only at the open ones.</remarks>
internal sealed class TransactionTable
{
    private static readonly Comparer<TransactionMetadata> ByAge = Comparer<TransactionMetadata>.Create(
        static (x, y) => x.LastUpdateTimestampMs == y.LastUpdateTimestampMs
            ? string.CompareOrdinal(x.TransactionalId, y.TransactionalId)
            : x.LastUpdateTimestampMs.CompareTo(y.LastUpdateTimestampMs));

    private readonly SortedDictionary<string, TransactionMetadata> _all = new(StringComparer.Ordinal);
    private readonly SortedSet<TransactionMetadata> _open = new(ByAge);
    private readonly SortedSet<TransactionMetadata> _ended = new(ByAge);
    private readonly ReplacedValues<TransactionMetadata?> _replaced = new();

    /// <summary>The ids with an ongoing or prepared transaction.</summary>
    public IEnumerable<TransactionMetadata> Open => _open;

    /// <summary>The other ids, in the order in which they expire.</summary>
    public IEnumerable<TransactionMetadata> Ended => _ended;

    public int Count => _all.Count;

    public TransactionMetadata? Find(string id) => _all.GetValueOrDefault(id);

    public TransactionMetadata? FindCommitted(string id) => _replaced.ByKey().GetValueOrDefault(id, Find(id));

    public IEnumerable<TransactionMetadata> ListCommitted()
    {
        Dictionary<string, TransactionMetadata?> replaced = _replaced.ByKey();
        return _all.Values.Where(known => !replaced.ContainsKey(known.TransactionalId))
            .Concat(replaced.Values.OfType<TransactionMetadata>());
    }

    /// <param name="next">Null removes the id.</param>
    public void Set(long offset, string id, TransactionMetadata? next)
    {
        TransactionMetadata? before = Find(id);
        _replaced.Add(offset, id, before);
        if (before is not null)
        {
            IndexOf(before).Remove(before);
        }

        if (next is null)
        {
            _all.Remove(id);
        }
        else
        {
            _all[id] = next;
            IndexOf(next).Add(next);
        }
    }

    public void Committed(long highWatermark) => _replaced.Committed(highWatermark);

    private SortedSet<TransactionMetadata> IndexOf(TransactionMetadata known) => known.IsEnded ? _ended : _open;
}
