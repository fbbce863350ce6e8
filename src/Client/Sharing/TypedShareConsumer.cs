using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Serialization;

namespace KRaftSharp.Client.Sharing;

/// <summary>Reads typed keys and values from a <see cref="KafkaShareConsumer"/>. Use that consumer to subscribe, commit
/// and close.</summary>
/// <remarks><code>
/// TypedShareConsumer&lt;string?, Mail?&gt; mails = new(
///     consumer, Deserializers.Utf8, Deserializers.Json(Post.Default.Mail));
/// await foreach (TypedRecord&lt;string?, Mail?&gt; mail in mails.ReadAsync(cancellation))
/// {
///     mails.Acknowledge(mail, TrySend(mail.Value) ? AcknowledgeType.Accept : AcknowledgeType.Release);
/// }
/// </code></remarks>
public sealed class TypedShareConsumer<TKey, TValue>
{
    private readonly KafkaShareConsumer _consumer;
    private readonly RecordDeserializer<TKey, TValue> _deserializer;

    public TypedShareConsumer(KafkaShareConsumer consumer, IDeserializer<TKey> keys, IDeserializer<TValue> values) =>
        (_consumer, _deserializer) = (consumer, new RecordDeserializer<TKey, TValue>(keys, values));

    public TypedShareConsumer(
        KafkaShareConsumer consumer, IAsyncDeserializer<TKey> keys, IAsyncDeserializer<TValue> values) =>
        (_consumer, _deserializer) = (consumer, new RecordDeserializer<TKey, TValue>(keys, values));

    public TypedShareConsumer(
        KafkaShareConsumer consumer, IDeserializer<TKey> keys, IAsyncDeserializer<TValue> values) =>
        (_consumer, _deserializer) = (consumer, new RecordDeserializer<TKey, TValue>(keys, values));

    /// <summary>Deserializes one record, without acknowledging it.</summary>
    /// <exception cref="RecordDeserializationException">A deserializer failed.</exception>
    public ValueTask<TypedRecord<TKey, TValue>> DeserializeAsync(
        ConsumerRecord record, CancellationToken cancellation = default) =>
        _deserializer.DeserializeAsync(record, cancellation);

    /// <inheritdoc cref="KafkaShareConsumerExtensions.ConsumeAsync"/>
    /// <exception cref="RecordDeserializationException">A deserializer failed, which counts like a failed handler.
    /// </exception>
    public Task ConsumeAsync(
        Func<TypedRecord<TKey, TValue>, CancellationToken, ValueTask> handler,
        CancellationToken cancellation = default) =>
        _consumer.ConsumeAsync(_deserializer.Before(handler), cancellation);

    /// <summary>Streams single records, like <see cref="KafkaShareConsumerExtensions.ReadAsync"/>.</summary>
    /// <exception cref="RecordDeserializationException">A deserializer failed. The record is released and redelivered
    /// up to the group's delivery limit.</exception>
    public IAsyncEnumerable<TypedRecord<TKey, TValue>> ReadAsync(CancellationToken cancellation = default) =>
        _deserializer.ReadAsync(_consumer.ReadAsync(cancellation), _consumer.Release, cancellation);

    /// <inheritdoc cref="KafkaShareConsumer.Acknowledge(ConsumerRecord, AcknowledgeType)"/>
    public void Acknowledge(
        TypedRecord<TKey, TValue> record, AcknowledgeType type = AcknowledgeType.Accept) =>
        _consumer.Acknowledge(record.Raw, type);
}
