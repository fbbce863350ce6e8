namespace KRaftSharp.Log.Producers;

/// <summary>A read-only view of a log's producers. On the owner's strand only.</summary>
public readonly struct ProducerStateView
{
    private readonly ProducerTable? _table;

    internal ProducerStateView(ProducerTable table) => _table = table;

    /// <summary>The number of producer ids. Any thread can read it, and may get an earlier value.</summary>
    public int Count => _table?.Count ?? 0;

    /// <summary>The producers, sorted by id.</summary>
    public IReadOnlyList<ProducerView> Active => _table is null ? [] :
    [
        .. _table.Entries.OrderBy(static entry => entry.ProducerId).Select(static entry => new ProducerView(
            entry.ProducerId, entry.Epoch, entry.LastSequence, entry.LastTimestampMs, entry.CoordinatorEpoch,
            entry.CurrentTxnFirstOffset)),
    ];
}
