using KRaftSharp.Client.Serialization;

namespace KRaftSharp.Client.Consumer;

/// <summary>Reads typed keys and values from a <see cref="KafkaConsumer"/>. Use that consumer to subscribe, seek and
/// close.</summary>
/// <remarks><code>
/// TypedConsumer&lt;string?, Order?&gt; orders = new(consumer, Deserializers.Utf8,
/// Deserializers.Json(Shop.Default.Order));
/// await foreach (TypedRecord&lt;string?, Order?&gt; order in orders.ReadAsync(cancellation)) { Use(order.Value); }
/// </code></remarks>
public sealed class TypedConsumer<TKey, TValue>
{
    private readonly KafkaConsumer _consumer;
    private readonly RecordDeserializer<TKey, TValue> _deserializer;

    public TypedConsumer(KafkaConsumer consumer, IDeserializer<TKey> keys, IDeserializer<TValue> values) =>
        (_consumer, _deserializer) = (consumer, new RecordDeserializer<TKey, TValue>(keys, values));

    public TypedConsumer(KafkaConsumer consumer, IAsyncDeserializer<TKey> keys, IAsyncDeserializer<TValue> values) =>
        (_consumer, _deserializer) = (consumer, new RecordDeserializer<TKey, TValue>(keys, values));

    public TypedConsumer(KafkaConsumer consumer, IDeserializer<TKey> keys, IAsyncDeserializer<TValue> values) =>
        (_consumer, _deserializer) = (consumer, new RecordDeserializer<TKey, TValue>(keys, values));

    /// <summary>Deserializes one record, without changing the position of the consumer.</summary>
    /// <exception cref="RecordDeserializationException">A deserializer failed.</exception>
    public ValueTask<TypedRecord<TKey, TValue>> DeserializeAsync(
        ConsumerRecord record, CancellationToken cancellation = default) =>
        _deserializer.DeserializeAsync(record, cancellation);

    /// <inheritdoc cref="KafkaConsumerExtensions.ConsumeAsync"/>
    /// <exception cref="RecordDeserializationException">A deserializer failed, which counts like a failed handler.
    /// </exception>
    public Task ConsumeAsync(
        Func<TypedRecord<TKey, TValue>, CancellationToken, ValueTask> handler,
        CancellationToken cancellation = default) =>
        _consumer.ConsumeAsync(_deserializer.Before(handler), cancellation);

    /// <summary>Streams single records, like <see cref="KafkaConsumerExtensions.ReadAsync"/>.</summary>
    /// <exception cref="RecordDeserializationException">A deserializer failed; the position stays at the
    /// record.</exception>
    public IAsyncEnumerable<TypedRecord<TKey, TValue>> ReadAsync(CancellationToken cancellation = default) =>
        _deserializer.ReadAsync(
            _consumer.ReadAsync(cancellation),
            record => _consumer.Seek(record.TopicPartition, record.Offset), // neither committed nor skipped
            cancellation);

    /// <inheritdoc cref="KafkaConsumer.CommitAsync(CancellationToken)"/>
    public Task CommitAsync(CancellationToken cancellation = default) => _consumer.CommitAsync(cancellation);
}
