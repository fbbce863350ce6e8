using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Tells the tied events of a context what becomes of their entities.</summary>
internal sealed class EventTies(DbContext db)
{
    private readonly Dictionary<object, List<UnsavedEvent>> _byEntity = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<RowId, List<UnsavedEvent>> _byDetachedRow = [];

    public void Follow(UnsavedEvent one)
    {
        _byEntity.TryAdd(one.Entity!, []);
        _byEntity[one.Entity!].Add(one);
    }

    public void Clear()
    {
        _byEntity.Clear();
        _byDetachedRow.Clear();
    }

    /// <summary>Notes that an entity is about to become detached or unchanged.</summary>
    public void OnLeaving(EntityStateChangingEventArgs change)
    {
        object entity = change.Entry.Entity;
        if (_byEntity.GetValueOrDefault(entity)?.FindAll(one => one.Entity == entity) is not { } tied)
        {
            return;
        }

        if (change.NewState == EntityState.Unchanged)
        {
            tied.ForEach(one => one.OnEntityReset());
            return;
        }

        tied.ForEach(one => one.OnEntityDetached());
        Array.ForEach(RowId.AllOf(change.Entry), row => _byDetachedRow[row] = tied);
        db.ChangeTracker.Tracked -= OnTracked;
        db.ChangeTracker.Tracked += OnTracked;
    }

    private void OnTracked(object? sender, EntityTrackedEventArgs tracked)
    {
        foreach (RowId row in _byDetachedRow.Count > 0 ? RowId.AllOf(tracked.Entry) : [])
        {
            if (_byDetachedRow.Remove(row, out List<UnsavedEvent>? tied) && !tracked.FromQuery)
            {
                foreach (UnsavedEvent one in tied.Where(one => one.Tie == TieState.Detached))
                {
                    one.OnRowAttached(tracked.Entry.Entity);
                    Follow(one);
                }
            }
        }
    }
}
