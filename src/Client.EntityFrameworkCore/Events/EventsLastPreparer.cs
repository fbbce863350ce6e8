using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.Update;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Makes the events of a context the last statements of a save.</summary>
/// <remarks>EF Core sorts statements by the name of their table. If two requests set the price of one product, each
/// event would get its number before its update waits for the product's lock. The last event could then have another
/// price than the database. An event that is inserted after the update follows the order of that lock.</remarks>
internal sealed class EventsLastPreparer(ICommandBatchPreparer inner, ContextEvents events) : ICommandBatchPreparer
{
    // EF Core begins its own transaction after it has taken the first batch, and commits after the end of this method.
    public IEnumerable<ModificationCommandBatch> BatchCommands(
        IList<IUpdateEntry> entries, IUpdateAdapter updateAdapter)
    {
        if (events.OnWriting())
        {
            RemoveDetached(entries);
        }

        events.IsWriting = true;
        try
        {
            List<IList<IUpdateEntry>> parts = PartsOf(entries);
            foreach (IList<IUpdateEntry> part in parts)
            {
                int known = part.Count;
                foreach (ModificationCommandBatch batch in inner.BatchCommands(part, updateAdapter))
                {
                    // EF Core appends the entries that share a row with a changed one, such as its owned values. They
                    // stay modified after the save unless they are in the list of the save too.
                    while (part != entries && known < part.Count)
                    {
                        entries.Add(part[known]);
                        known++;
                    }

                    yield return part == parts[^1] ? batch : new FollowedBatch(batch);
                }
            }

            events.OnWritten(entries);
        }
        finally
        {
            events.IsWriting = false;
        }
    }

    public IEnumerable<ModificationCommandBatch> CreateCommandBatches(
        IEnumerable<IReadOnlyModificationCommand> commandSet, bool moreCommandSets) =>
        inner.CreateCommandBatches(commandSet, moreCommandSets);

    public void ResetState() => inner.ResetState();

    public Task ResetStateAsync(CancellationToken cancellationToken = default) =>
        inner.ResetStateAsync(cancellationToken);

    private static bool IsEvent(IUpdateEntry entry) => entry.EntityType.ClrType == typeof(KafkaOutboxRow);

    // EF Core has listed the entries of the save before the outbox has dropped or replaced some events.
    private static void RemoveDetached(IList<IUpdateEntry> entries)
    {
        List<IUpdateEntry> tracked = [.. entries.Where(entry => entry.EntityState != EntityState.Detached)];
        entries.Clear();
        tracked.ForEach(entries.Add);
    }

    private static List<IList<IUpdateEntry>> PartsOf(IList<IUpdateEntry> entries)
    {
        List<IUpdateEntry> rows = [.. entries.Where(IsEvent)];
        if (rows is not [var first, ..])
        {
            return [entries];
        }

        List<IUpdateEntry> changes = [.. entries.Where(entry => !IsEvent(entry))];
        if (SqlTable.DialectOf(first.Context) is not (SqlDialect.SqlServer or SqlDialect.Other))
        {
            return [changes, rows];
        }

        // SQL Server's provider would insert the rows with one MERGE, which promises no order of their new ids. So each
        // gets a statement of its own. Their temporary ids grow in the order in which they were added.
        IProperty id = first.EntityType.GetProperty(nameof(KafkaOutboxRow.Id));
        return [changes, .. rows.OrderBy(row => row.GetCurrentValue<long>(id)).Chunk(1)];
    }

    /// <summary>Tells EF Core that more statements follow this batch. If the application's changes are a single
    /// statement, EF Core would otherwise run it without a transaction, and so commit it apart from its
    /// events.</summary>
    private sealed class FollowedBatch(ModificationCommandBatch batch) : ModificationCommandBatch
    {
        public override bool AreMoreBatchesExpected => true;

        public override bool RequiresTransaction => true;

        public override IReadOnlyList<IReadOnlyModificationCommand> ModificationCommands => batch.ModificationCommands;

        public override bool TryAddCommand(IReadOnlyModificationCommand modificationCommand) =>
            batch.TryAddCommand(modificationCommand);

        public override void Complete(bool moreBatchesExpected) => batch.Complete(moreBatchesExpected: true);

        public override void Execute(IRelationalConnection connection) => batch.Execute(connection);

        public override Task ExecuteAsync(
            IRelationalConnection connection, CancellationToken cancellationToken = default) =>
            batch.ExecuteAsync(connection, cancellationToken);
    }
}
