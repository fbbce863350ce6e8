using System.Transactions;
using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>What the outbox remembers of the application's open transaction.</summary>
internal sealed class OpenTransaction
{
    private readonly List<UndoneSave> _saves = [];
    private int _savesBeforeSavepoint;
    private bool _hasEventsAcrossSavepoint;
    private bool _hasEventsSinceSavepoint;

    /// <summary>EF Core's id of the transaction, unless it is ambient.</summary>
    public Guid? Id { get; init; }

    /// <summary>True for one of <c>UseTransaction</c>, which its owner can also end without this context.</summary>
    public bool IsForeign { get; init; }

    public AmbientTransaction? Ambient { get; init; }

    public bool HasSavepoint { get; private set; }

    public bool HasWrites { get; private set; }

    /// <summary>True if the last write came without an event, so that the next event may well announce it.</summary>
    public bool HasUnannouncedWrite { get; private set; }

    public bool HasSavedEvents { get; private set; }

    /// <summary>False once it remembers so many saves that a long import would keep all its entities in memory.
    /// </summary>
    public bool RemembersNextSave => _saves.Count < UndoneSave.MaxRemembered;

    /// <summary>The running save, if it has events and is to be remembered.</summary>
    public UndoneSave? NextSave { get; set; }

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

    /// <summary>Returns Aborted if the context's own transaction is gone, because a commit would have been reported.
    /// </summary>
    public TransactionStatus OutcomeIn(DbContext db) => Ambient?.Status ?? db.Database.CurrentTransaction switch
    {
        { } current when current.TransactionId == Id => TransactionStatus.Active,
        _ when IsForeign => TransactionStatus.InDoubt,
        _ => TransactionStatus.Aborted,
    };

    public void OnWritten(bool hasEvents)
    {
        (HasWrites, HasUnannouncedWrite) = (true, !hasEvents);
        (HasSavedEvents, _hasEventsSinceSavepoint) = (HasSavedEvents | hasEvents, _hasEventsSinceSavepoint | hasEvents);
        _saves.AddRange(NextSave is null ? [] : [NextSave]);
        NextSave = null;
    }

    /// <summary>Forgets the writes so far, because they are the inbox's and not the application's.</summary>
    public void ForgetWrites() => (HasWrites, HasUnannouncedWrite) = (false, false);

    public void OnSavepoint(bool hasUnsavedEvents)
    {
        (HasSavepoint, _savesBeforeSavepoint, _hasEventsSinceSavepoint) = (true, _saves.Count, false);
        _hasEventsAcrossSavepoint |= hasUnsavedEvents;
    }

    /// <summary>Returns the remembered saves that a rollback has undone.</summary>
    public List<UndoneSave> UndoSaves(bool isToSavepoint)
    {
        int kept = isToSavepoint ? _savesBeforeSavepoint : 0;
        List<UndoneSave> undone = _saves[kept..];
        _saves.RemoveRange(kept, undone.Count);
        MayHaveLostEvents |= _hasEventsAcrossSavepoint && _hasEventsSinceSavepoint;
        return isToSavepoint ? undone.ConvertAll(save => save with { RetriedBy = null }) : undone;
    }

    public void OnCommitted()
    {
        if (Ambient is null)
        {
            Announce?.Invoke();
        }
    }
}
