using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The exceptions with which the outbox asks what an application means.</summary>
/// <remarks>They are no <see cref="DbUpdateException"/>, because the catch block that has led to the question would
/// swallow them.</remarks>
internal static class Refusals
{
    /// <param name="cause">What has happened since the event was added.</param>
    /// <param name="leftOut">An undone change that the context regards as stored, or null.</param>
    public static InvalidOperationException OfSave(
        DbContext db, UnsavedEvent one, string cause, SavedRow? leftOut) => new(
        $"{db.GetType().Name} has saved nothing, because the event {NameOf(one)} may no longer be true. Since it was "
        + $"added, {cause}. "
        + (leftOut is null ? "" : $"{Describe(leftOut)}, so a retry of that work must begin with Clear. ")
        + $"If the event describes work that you have abandoned, drop it: {HowToDrop(one)}. If the "
        + "event is still true, keep it: call IOutbox.Keep(), or KeepIn(context), which keeps all unsaved events. "
        + "Then save again");

    public static InvalidOperationException OfUndoneSave(DbContext db, UnsavedEvent one, SavedRow leftOut) => new(
        $"{db.GetType().Name} has saved nothing, because the event {NameOf(one)} may describe a change that is not "
        + $"stored. {Describe(leftOut)}. If the event belongs to a retry of that work, drop it: use a new context or "
        + "call ChangeTracker.Clear() at the start of each attempt, and then load the entities and add the event "
        + "again. If the event does not depend on that change, keep it: call IOutbox.Keep(), or KeepIn(context), "
        + "which keeps all unsaved events. Then save again");

    public static InvalidOperationException OfCommit(DbContext db, UnsavedEvent one) => new(
        $"{db.GetType().Name} refuses the commit, because the event {NameOf(one)} is not saved, and the work of the "
        + "transaction would be committed without it. "
        + (one.Rollback is { } rollback ? $"Since it was added, {rollback.Cause}. " : "")
        + "If the event is true, keep it: call SaveChanges before you commit or complete the scope. If it describes "
        + $"work that you have abandoned, drop it: {HowToDrop(one)}");

    private static string NameOf(UnsavedEvent one) => $"{one.Type.Name} (topic {one.Row.Topic}, id {one.Row.EventId})";

    private static string Describe(SavedRow row) =>
        $"A rollback has undone an earlier save of {row.Type.ShortName()} ({row.State}), but EF Core still regards "
        + "that change as stored, and does not write it again";

    // Remove refuses an event that SaveChanges(false) has written, even after a rollback.
    private static string HowToDrop(UnsavedEvent one) =>
        "call ChangeTracker.Clear(), which drops all unsaved changes and events"
        + (one.IsStored ? "" : ", or IOutbox.Remove(id) for each such event, which keeps the others");
}
