using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Records;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Turns the events of one topic into rows of a context.</summary>
internal class Outbox<TKey, TValue>(IServiceProvider scope, OutboxRelays relays) : IOutbox<TKey, TValue>
{
    /// <summary>Null for the only topic with these types.</summary>
    protected virtual string? Topic => null;

    private TopicProducer<TKey, TValue> Producer =>
        field ??= scope.GetKeyedService<TopicProducer<TKey, TValue>>(Topic) ?? throw new KafkaConfigException(
            $"The outbox has no topic for {typeof(TValue).Name}. Call "
            + $"AddTopicProducer<{typeof(TKey).Name}, {typeof(TValue).Name}>(\"{Topic ?? "TOPIC"}\")");

    public Guid Add(TKey key, TValue value, IReadOnlyList<RecordHeader>? headers = null) =>
        AddTo(relays.Only.Contexts.ContextOf(scope), key, value, headers);

    public Guid Add(TKey key, TValue value, EntityEntry tiedTo, IReadOnlyList<RecordHeader>? headers = null) =>
        AddEvent(tiedTo.Context, key, value, headers, tiedTo);

    public Guid AddTo(DbContext context, TKey key, TValue value, IReadOnlyList<RecordHeader>? headers = null) =>
        AddEvent(context, key, value, headers, tiedTo: null);

    public bool Remove(Guid id) => RemoveFrom(relays.Only.Contexts.ContextOf(scope), id);

    public bool RemoveFrom(DbContext context, Guid id) => ContextEvents.Of(context).Remove(id);

    public void Keep() => KeepIn(relays.Only.Contexts.ContextOf(scope));

    public void KeepIn(DbContext context) => ContextEvents.Of(context).Keep();

    private Guid AddEvent(
        DbContext context, TKey key, TValue value, IReadOnlyList<RecordHeader>? headers, EntityEntry? tiedTo)
    {
        ContextOutbox outbox = relays.Of(context);
        RequireFinalKey(context, value);
        TopicProducer<TKey, TValue> producer = Producer;
        OutgoingRecord<TKey, TValue> record = new(key, value) { Headers = OutboxRecords.WithCurrentTrace(headers) };
        KafkaOutboxRow row = new()
        {
            EventId = Guid.CreateVersion7(),
            Topic = producer.Topic,
            TimestampMs = outbox.Contexts.NowMs,
        };
        return ContextEvents.Of(context).Add(
            new(row, value?.GetType() ?? typeof(TValue), tiedTo, FillAsync), outbox,
            outbox.Contexts.Tenants?.SourceOf(scope));

        async Task FillAsync() => OutboxRecords.Fill(row, await producer.SerializeAsync(record).NoContext());
    }

    // Refuses an event whose value is an entity that still waits for a generated id. A new order would otherwise be
    // sent with the id 0.
    private static void RequireFinalKey(DbContext context, TValue value)
    {
        if (value is not null && context.Model.FindEntityType(value.GetType())?.FindPrimaryKey() is not null
            && context.Entry((object)value).Properties.FirstOrDefault(IsNotGeneratedYet) is { } temporary)
        {
            throw new InvalidOperationException(
                $"{value.GetType().Name}.{temporary.Metadata.Name} has no value yet, because the database generates "
                + "it. Begin a transaction, save, add the event, save again, and commit. After a rollback, call "
                + "ChangeTracker.Clear()");
        }
    }

    // An entity gets its temporary id only when it is added to the context, which can come after its event.
    private static bool IsNotGeneratedYet(PropertyEntry property) => property.IsTemporary
        || (property is { EntityEntry.State: EntityState.Detached, Metadata.ValueGenerated: ValueGenerated.OnAdd }
            && property.Metadata.IsPrimaryKey() && !property.Metadata.IsShadowProperty()
            && Equals(property.CurrentValue, property.Metadata.Sentinel));
}
