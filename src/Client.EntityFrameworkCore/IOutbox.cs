using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using KRaftSharp.Protocol.Records;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Adds events to a database context, so that they are stored together with its changes.</summary>
/// <remarks>A service that saves an order and then sends its event loses the event if it dies in between. With an
/// outbox, the event is a row in the order's transaction, and a relay sends it afterwards. The topic and the serdes are
/// those of <c>AddTopicProducer</c>. If several topics have the same types, inject the outbox with
/// <c>[FromKeyedServices(TOPIC)]</c>.</remarks>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The priority keeps each earlier call of Add unambiguous.")]
public interface IOutbox<TKey, TValue>
{
    /// <summary>Adds an event to the context of this scope. The next <c>SaveChanges</c> stores it. Do not change the
    /// key or the value until then.</summary>
    /// <remarks>If the work changes under the event, for example by a rollback or after a failed save, the next save
    /// throws an <see cref="InvalidOperationException"/> until you drop the event or call <see cref="Keep"/>.</remarks>
    /// <returns>The id that the record carries in its header <c>outbox-id</c>.</returns>
    Guid Add(TKey key, TValue value, IReadOnlyList<RecordHeader>? headers = null);

    /// <summary>Adds an event that is tied to an entity. Until a save has stored the event, it is dropped if you
    /// detach the entity, or reload it while it has unsaved changes of its own. A changed child does not count, and a
    /// rollback drops no event.</summary>
    /// <param name="tiedTo">The result of <c>db.Entry(entity)</c>. The event is added to that context.</param>
    [OverloadResolutionPriority(-1)] // A literal null still means "no headers".
    Guid Add(TKey key, TValue value, EntityEntry tiedTo, IReadOnlyList<RecordHeader>? headers = null) =>
        AddTo(tiedTo.Context, key, value, headers);

    /// <summary>Like <c>Add</c>, for a context from a factory, or for one of several with an outbox.</summary>
    Guid AddTo(DbContext context, TKey key, TValue value, IReadOnlyList<RecordHeader>? headers = null);

    /// <summary>Takes back an unsaved event of this scope's context, for example that of an order which the database
    /// has refused. The events that you leave count as true until the next failure.</summary>
    /// <param name="id">The result of <c>Add</c>.</param>
    /// <returns>False if the context has no such event, or has saved it, even with <c>SaveChanges(false)</c> in a
    /// transaction that was rolled back.</returns>
    bool Remove(Guid id) => throw new NotSupportedException($"{GetType().Name} cannot take back an event");

    /// <summary>Like <see cref="Remove"/>, for an event of <see cref="AddTo"/>.</summary>
    bool RemoveFrom(DbContext context, Guid id) =>
        throw new NotSupportedException($"{GetType().Name} cannot take back an event");

    /// <summary>Declares that all unsaved events of this scope's context are true whatever happens to its changes, as
    /// "request received" is. No save refuses them, no retry replaces them, and no tie drops them any more. Call it
    /// right after <c>Add</c>, or in the catch block before you save again.</summary>
    /// <remarks>It covers the events of all topics, and no event that is added later. <c>ChangeTracker.Clear</c> and
    /// <see cref="Remove"/> still drop a kept event. Once it is saved, it is sent only if its transaction commits.
    /// </remarks>
    void Keep() => throw new NotSupportedException($"{GetType().Name} cannot keep events");

    /// <summary>Like <see cref="Keep"/>, for the events of <see cref="AddTo"/>.</summary>
    void KeepIn(DbContext context) => throw new NotSupportedException($"{GetType().Name} cannot keep events");
}
