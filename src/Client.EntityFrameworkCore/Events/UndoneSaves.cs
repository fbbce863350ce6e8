using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Update;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The changes that a rollback has undone, and that the context still regards as stored.</summary>
/// <remarks>Suppose that a transaction saves an order as "paid", and its commit fails. The retry finds the order in
/// the context, where it is already paid. So EF Core writes no update, and the save would store only the event.
/// </remarks>
internal sealed class UndoneSaves(DbContext db)
{
    private const int FirstSweep = 1024;

    // The rows of the open transactions, in the order of their saves.
    private readonly List<SavedRow> _saved = [];
    private readonly List<SavedRow> _undone = [];
    private readonly KafkaOutboxRow _probe = new();
    private int _nextSweep = FirstSweep;
    private bool _hasCommittedSince;

    private IUpdateAdapter Tracker => field ??= db.GetService<IUpdateAdapterFactory>().Create();

    /// <summary>Notes the rows of a save whose statements have succeeded.</summary>
    public void OnWritten(IEnumerable<IUpdateEntry> entries, AppTransaction transaction, long now)
    {
        if (db.Model.FindEntityType(typeof(KafkaOutboxRow)) is null)
        {
            return;
        }

        NoticeClear();
        _saved.AddRange(entries.Where(RowChange.IsChange).Select(entry => new SavedRow(entry, transaction, now)));

        // An import that detaches each chunk must not keep all its entities in memory.
        if (_saved.Count > _nextSweep)
        {
            _saved.RemoveAll(row => row.IsDetached);
            _nextSweep = Math.Max(FirstSweep, 2 * _saved.Count);
        }
    }

    /// <param name="since">The moment from which the transaction's work is undone.</param>
    public void OnRolledBack(AppTransaction transaction, long since)
    {
        List<SavedRow> rows = Take(transaction, since);
        _undone.AddRange(rows);
        _hasCommittedSince &= rows is [];
    }

    /// <summary>Forgets the rows of a transaction that is not known to be rolled back.</summary>
    public void OnEnded(AppTransaction transaction) => Take(transaction, transaction.BeganAt);

    public void OnCommittedWrite() => _hasCommittedSince = true;

    /// <summary>Returns an undone change that the save which begins would leave out, or null.</summary>
    /// <remarks>Outside a transaction, an event may belong to a write that was committed after the rollback. A refusal
    /// would come too late then, and leave that write without its event.</remarks>
    public SavedRow? FindLeftOut(bool isInTransaction)
    {
        if (_undone is [])
        {
            return null;
        }

        NoticeClear();
        _undone.RemoveAll(row => row.IsSettled(Tracker));
        _undone.ForEach(row => row.OnSaving());
        return isInTransaction || !_hasCommittedSince ? _undone.FirstOrDefault() : null;
    }

    public void Clear()
    {
        _saved.Clear();
        _undone.Clear();
        _nextSweep = FirstSweep;
    }

    private List<SavedRow> Take(AppTransaction transaction, long since)
    {
        int first = _saved.FindLastIndex(row => row.At < since) + 1;
        List<SavedRow> tail = _saved[first..];
        _saved.RemoveRange(first, tail.Count);
        _saved.AddRange(tail.Where(row => row.Transaction != transaction));
        return tail.FindAll(row => row.Transaction == transaction);
    }

    // EF Core does not report a Clear, and leaves the states of the old entries as they were. But it then also forgets
    // the entries of detached entities, and with them this flag.
    private void NoticeClear()
    {
        PropertyEntry flag = db.Entry(_probe).Property(nameof(KafkaOutboxRow.Id));
        if (!flag.IsTemporary)
        {
            Clear();
            flag.IsTemporary = true;
        }
    }
}
