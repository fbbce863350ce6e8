using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.Update;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Adds the events of a context to a save, as its last statements.</summary>
/// <remarks>EF Core sorts statements by the name of their table. If two requests set the price of one product, each
/// event would get its number before its update waits for the product's lock. The last event could then have another
/// price than the database. An event that is inserted after the update follows the order of that lock.</remarks>
internal sealed class EventsLastPreparer(ICommandBatchPreparer inner, ContextEvents events) : ICommandBatchPreparer
{
    public IEnumerable<ModificationCommandBatch> BatchCommands(
        IList<IUpdateEntry> entries, IUpdateAdapter updateAdapter)
    {
        List<IUpdateEntry> rows = [.. entries.Where(IsEvent), .. events.OnWriting()];
        return rows is []
            ? inner.BatchCommands(entries, updateAdapter)
            : InTurn([.. entries.Where(entry => !IsEvent(entry))], rows, updateAdapter);
    }

    public IEnumerable<ModificationCommandBatch> CreateCommandBatches(
        IEnumerable<IReadOnlyModificationCommand> commandSet, bool moreCommandSets) =>
        inner.CreateCommandBatches(commandSet, moreCommandSets);

    public void ResetState() => inner.ResetState();

    public Task ResetStateAsync(CancellationToken cancellationToken = default) =>
        inner.ResetStateAsync(cancellationToken);

    private static bool IsEvent(IUpdateEntry entry) => entry.EntityType.ClrType == typeof(KafkaOutboxRow);

    private IEnumerable<ModificationCommandBatch> InTurn(
        List<IUpdateEntry> changes, List<IUpdateEntry> rows, IUpdateAdapter updateAdapter)
    {
        foreach (ModificationCommandBatch batch in inner.BatchCommands(changes, updateAdapter))
        {
            yield return new FollowedBatch(batch);
        }

        foreach (ModificationCommandBatch batch in inner.BatchCommands(rows, updateAdapter))
        {
            yield return batch;
        }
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
