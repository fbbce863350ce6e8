using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Update;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The changed entities that an application has detached or reloaded while its context had unsaved events.
/// </summary>
/// <remarks>If an application adds an order and its event, and then detaches the order, the event may announce an
/// order that is never saved. A soft delete and a repository's <c>Update</c> also reset or detach an entity, but the
/// next save then writes its row.</remarks>
internal sealed class DiscardedChanges(IUpdateAdapter tracker)
{
    private readonly List<Discard> _discards = [];

    public bool IsEmpty => _discards is [];

    /// <summary>Notes that an entity is about to become detached or unchanged.</summary>
    public void OnLeaving(EntityStateChangingEventArgs change, long now)
    {
        if (DiscardsAChange(change))
        {
            string how = change.NewState == EntityState.Detached ? "detached" : "reloaded or set to unchanged";
            string cause = $"a changed {change.Entry.Metadata.ShortName()} was {how}, and this save does not write it";
            _discards.Add(new(RowId.AllOf(change.Entry), cause, now));
        }
    }

    /// <summary>Returns the latest discarded change whose row a save does not write, or null.</summary>
    public Discard? LatestMissingFrom(ChangeSet save) => _discards.FindLast(one => !Array.Exists(one.Ids, save.Writes));

    private bool DiscardsAChange(EntityStateChangingEventArgs change) => (change.OldState, change.NewState) switch
    {
        (EntityState.Unchanged, _) => false,

        // The application says that a part of a new graph, such as the customer of an order, is already stored.
        (EntityState.Added, EntityState.Unchanged) => false,
        (EntityState.Added, _) => !change.Entry.Metadata.GetForeignKeys().Any(key => HasNewParent(change.Entry, key)),

        // A soft delete resets the owned values of its entity, and a save marks them as modified without any property.
        (_, EntityState.Unchanged) => !change.Entry.Metadata.IsOwned(),
        _ => !change.Entry.Metadata.IsOwned() || change.Entry.Properties.Any(property => property.IsModified),
    };

    // A request may still complete its new order after the event, for example by removing a line that is sold out.
    private bool HasNewParent(EntityEntry child, IForeignKey key) =>
        (key.IsRequired || key.PrincipalToDependent is not null)
        && tracker.TryGetEntry(key.PrincipalKey, [.. key.Properties.Select(part => child.Property(part).CurrentValue)])
            is { EntityState: EntityState.Added };

    /// <param name="Cause">What has happened, in the words of a refusal.</param>
    internal sealed record Discard(RowId[] Ids, string Cause, long At);
}
