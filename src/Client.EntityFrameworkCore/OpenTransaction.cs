using System.Transactions;
using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>What the outbox remembers of the application's open transaction.</summary>
/// <remarks>A retry begins where the rollback has ended, so the first save after that point is enough to recognize it.
/// Keeping all saves would hold every entity of a long import in memory.</remarks>
internal sealed class OpenTransaction
{
    private UndoneSave? _firstSave;
    private bool _hasEventsAcrossSavepoint;

    /// <summary>EF Core's id of a transaction that the context has begun.</summary>
    public Guid? Id { get; init; }

    public AmbientTransaction? Ambient { get; init; }

    public bool HasSaves { get; private set; }

    /// <summary>The running save, if it has events and is to be remembered.</summary>
    public UndoneSave? NextSave { get; set; }

    public UndoneSave? FirstSaveSinceSavepoint { get; private set; }

    /// <summary>True if a rollback to a savepoint may have undone an event, but not the changes that it announces.
    /// </summary>
    public bool MayHaveLostEvents { get; private set; }

    /// <summary>Tells the relay of the saved events, at the commit.</summary>
    public Action? Announce
    {
        private get;
        set
        {
            field = value;
            Ambient?.Committed = value;
        }
    }

    /// <summary>Returns Aborted if the context's transaction is gone, because a commit would have been reported.
    /// </summary>
    public TransactionStatus OutcomeIn(DbContext db) => Ambient?.Status
        ?? (db.Database.CurrentTransaction?.TransactionId == Id ? TransactionStatus.Active : TransactionStatus.Aborted);

    public void OnSaved()
    {
        (HasSaves, _firstSave) = (true, _firstSave ?? NextSave);
        (FirstSaveSinceSavepoint, NextSave) = (FirstSaveSinceSavepoint ?? NextSave, null);
    }

    public void OnSavepoint(bool hasUnsavedEvents) =>
        (FirstSaveSinceSavepoint, _hasEventsAcrossSavepoint) = (null, _hasEventsAcrossSavepoint || hasUnsavedEvents);

    /// <summary>Returns the remembered save that a rollback has undone, if there is one.</summary>
    public UndoneSave[] UndoSaves(bool isToSavepoint)
    {
        UndoneSave? undone = !isToSavepoint ? _firstSave
            : FirstSaveSinceSavepoint is { } save ? save with { HasEarlyEvents = false }
            : null;
        MayHaveLostEvents |= _hasEventsAcrossSavepoint;
        FirstSaveSinceSavepoint = null;
        return undone is null ? [] : [undone];
    }

    public void OnCommitted()
    {
        if (Ambient is null)
        {
            Announce?.Invoke();
        }
    }
}
