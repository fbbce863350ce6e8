using KRaftSharp.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>The interceptor of one scope that hands the events of its items to the outbox, once each.</summary>
internal sealed class DomainEvents(IOutbox<string, string> outbox) : SaveChangesInterceptor
{
    /// <summary>True if the next save is refused after it has raised its events, as by a validation.</summary>
    public bool RefusesNextSave { get; set; }

    public bool Ties { get; set; }

    public Dictionary<string, Guid> Ids { get; } = [];

    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        Raise(eventData, item => item.EventsBeforeSave);
        (bool refuses, RefusesNextSave) = (RefusesNextSave, false);
        return refuses ? throw new TimeoutException() : result;
    }

    public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default) =>
        new(SavingChanges(eventData, result));

    public override int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        Raise(eventData, item => item.EventsAfterSave);
        return result;
    }

    public override ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(SavedChanges(eventData, result));

    private void Raise(DbContextEventData save, Func<ShopDb.Item, Queue<string>> eventsOf)
    {
        foreach (var entry in save.Context!.ChangeTracker.Entries<ShopDb.Item>().ToList())
        {
            while (eventsOf(entry.Entity).TryDequeue(out string? text))
            {
                Ids[text] = Ties ? outbox.Add(text, text, tiedTo: entry) : outbox.Add(text, text);
            }
        }
    }
}
