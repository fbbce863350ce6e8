using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Reports to <see cref="ContextEvents"/> what EF Core raises only as .NET events. That includes a save that
/// fails with a concurrency conflict, and each save of a context without hooks.</summary>
internal sealed class ContextListener(DbContext db, ContextEvents events)
{
    /// <summary>A pool removes the handlers of a context, so each use of the context must call this again.</summary>
    public void Listen()
    {
        db.SaveChangesFailed -= OnSaveFailed;
        db.SaveChangesFailed += OnSaveFailed;
        if (!events.HasHooks)
        {
            db.SavingChanges -= OnSaving;
            db.SavingChanges += OnSaving;
            db.SavedChanges -= OnSaved;
            db.SavedChanges += OnSaved;
        }
    }

    public void ListenToTracker()
    {
        db.ChangeTracker.Tracked -= OnTracked;
        db.ChangeTracker.Tracked += OnTracked;
        db.ChangeTracker.StateChanged -= OnStateChanged;
        db.ChangeTracker.StateChanged += OnStateChanged;
    }

    private void OnTracked(object? sender, EntityTrackedEventArgs tracked) => events.OnTracked(tracked.Entry);

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change)
    {
        if (change is { OldState: EntityState.Added, NewState: EntityState.Detached })
        {
            events.OnInsertDetached(change.Entry);
        }
        else if (change is { OldState: EntityState.Modified or EntityState.Deleted, NewState: < EntityState.Deleted })
        {
            events.OnReloaded(change.Entry.Entity);
        }
    }

    private void OnSaveFailed(object? sender, SaveChangesFailedEventArgs failed) => events.OnSaveFailed();

    private void OnSaving(object? sender, SavingChangesEventArgs saving) =>
        events.OnSavingAsync(CancellationToken.None).GetAwaiter().GetResult();

    private void OnSaved(object? sender, SavedChangesEventArgs saved) =>
        events.OnSavedWithoutHooks(saved.EntitiesSavedCount, saved.AcceptAllChangesOnSuccess);
}
