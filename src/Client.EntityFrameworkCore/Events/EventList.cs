using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Update;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The unsaved events of a context, in the order in which a save writes them.</summary>
/// <remarks>The change tracker holds only the row of the first event, which stands for the whole list. That row makes
/// <c>HasChanges</c> true, makes EF Core run a save without other changes, and shows whether the application has
/// cleared the tracker.</remarks>
/// <param name="hasHooks">False if no hook can add the list to a save, so that each row must be tracked.</param>
internal sealed class EventList(DbContext db, bool hasHooks)
{
    private List<KafkaOutboxRow> _tracked = [];
    private IUpdateAdapter? _tracker;

    public List<UnsavedEvent> All { get; private set; } = [];

    /// <summary>True if the application has cleared the tracker, or has accepted its changes.</summary>
    public bool IsCleared => _tracked is [.., var last] && !IsUnsaved(last);

    /// <summary>Like <c>IsCleared</c>, for a context that is being disposed. Such a context refuses each call, so this
    /// reads its tracked entries directly.</summary>
    public bool WasCleared => _tracked is [.., var last]
        && !_tracker!.Entries.Any(entry => entry.ToEntityEntry().Entity == last);

    /// <summary>True if the first row was stored without the others, for example by a library that replaces
    /// <c>SaveChanges</c> with bulk inserts.</summary>
    public bool IsBypassed =>
        hasHooks && All is [{ IsWritten: false } first, _, ..] && db.Entry(first.Row).State == EntityState.Unchanged;

    public bool IsUnsaved(KafkaOutboxRow row) => db.Entry(row).State == EntityState.Added;

    public void Add(UnsavedEvent added)
    {
        _tracker ??= db.GetService<IUpdateAdapterFactory>().Create();
        if (!hasHooks || All is [])
        {
            _tracked.Add(db.Add(added.Row).Entity);
        }

        All.Add(added);
    }

    public void Replace(List<UnsavedEvent> events)
    {
        List<KafkaOutboxRow> old = _tracked;
        (All, _tracked) = (events, [.. events.Take(hasHooks ? 1 : events.Count).Select(one => one.Row)]);
        foreach (KafkaOutboxRow row in _tracked.Except(old))
        {
            EntityEntry entry = db.Add(row);
            foreach (PropertyEntry shared in SharedValuesOf(db.Entry(old[0])))
            {
                entry.CurrentValues[shared.Metadata] = shared.CurrentValue;
            }
        }

        // Saved rows are detached too. After a rollback, SQLite gives a saved row's id to the next row, and EF Core
        // cannot track two rows with one id.
        old.Except(_tracked).ToList().ForEach(row => db.Entry(row).State = EntityState.Detached);
    }

    public void Forget() => (All, _tracked) = ([], []);

    public async Task SerializeAsync(CancellationToken cancellation)
    {
        foreach (UnsavedEvent one in All)
        {
            await one.SerializeAsync().WaitAsync(cancellation).NoContext();
        }
    }

    /// <summary>Returns the inserts of the rows that are not tracked.</summary>
    public IEnumerable<IUpdateEntry> CreateInserts()
    {
        if (All.Count <= _tracked.Count)
        {
            yield break;
        }

        IUpdateAdapter inserts = db.GetService<IUpdateAdapterFactory>().CreateStandalone(db.Model);
        EntityEntry first = db.Entry(_tracked[0]);
        foreach (UnsavedEvent one in All.Skip(1))
        {
            var values = first.Metadata.GetProperties().Where(column => !column.IsShadowProperty())
                .ToDictionary(column => column.Name, column => column.GetGetter().GetClrValue(one.Row));
            SharedValuesOf(first).ToList().ForEach(shared => values[shared.Metadata.Name] = shared.CurrentValue);
            IUpdateEntry insert = inserts.CreateEntry(values, first.Metadata);
            insert.EntityState = EntityState.Added;
            yield return insert;
        }
    }

    /// <summary>Returns the columns that the application has added to the table and fills itself, such as a tenant.
    /// All rows get the first row's values for them. EF Core generates the other values for each row.</summary>
    private static IEnumerable<PropertyEntry> SharedValuesOf(EntityEntry row) => row.Properties.Where(property =>
        property is { IsTemporary: false, Metadata: var column } && column.IsShadowProperty()
        && column.GetValueGeneratorFactory() is null
        && (column.ValueGenerated == ValueGenerated.Never || column.ClrType != typeof(Guid)));
}
