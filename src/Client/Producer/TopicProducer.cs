using KRaftSharp.Client.Serialization;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Producer;

/// <summary>Sends typed records to one topic through a <see cref="KafkaProducer"/>, which can be shared. Its creation
/// never waits: a schema is registered at the first send.</summary>
/// <remarks>If the registry fails, the sends that waited for it fail, and the next one tries again. A send that
/// waits is serialized later, so do not change its key or value before its task completes. Thread-safe.</remarks>
public sealed class TopicProducer<TKey, TValue>(
    KafkaProducer producer, string topic, Serde<TKey> keys, Serde<TValue> values) : ITopicProducer<TKey, TValue>
{
    private readonly Lock _lock = new();
    private Task<Writer>? _resolving;
    private Task _lastTurn = Task.CompletedTask;
    private volatile Writer? _ready;

    public string Topic => topic;

    /// <inheritdoc/>
    public ValueTask<RecordMetadata> SendAsync(
        TKey key, TValue value, IReadOnlyList<RecordHeader>? headers = null,
        CancellationToken cancellation = default) =>
        SendRecordAsync(new(key, value) { Headers = headers }, cancellation);

    /// <inheritdoc/>
    public ValueTask<RecordMetadata> SendRecordAsync(
        OutgoingRecord<TKey, TValue> record, CancellationToken cancellation = default) => _ready is { } writer
            ? writer.Typed.SendRecordAsync(topic, writer.WithHeaders(record), cancellation)
            : CancellableSend.Wrap(new(SendLater(record, cancellation)), producer.Time, cancellation);

    /// <inheritdoc cref="TypedProducer{TKey, TValue}.PostAsync"/>
    public ValueTask PostAsync(
        TKey key, TValue value, Action<RecordMetadata, KafkaException?>? onDone = null,
        CancellationToken cancellation = default) => PostRecordAsync(new(key, value), onDone, cancellation);

    /// <inheritdoc cref="TypedProducer{TKey, TValue}.PostRecordAsync"/>
    public ValueTask PostRecordAsync(
        OutgoingRecord<TKey, TValue> record, Action<RecordMetadata, KafkaException?>? onDone = null,
        CancellationToken cancellation = default) => _ready is { } writer
            ? writer.Typed.PostRecordAsync(topic, writer.WithHeaders(record), onDone, cancellation)
            : new(PostLater(record, onDone, cancellation));

    /// <inheritdoc/>
    public ValueTask FlushAsync(CancellationToken cancellation = default) => producer.FlushAsync(cancellation);

    /// <summary>Creates the serializers as the first send would, which registers their schemas. The task fails
    /// if the registry refuses one, and the next call or send then tries again.</summary>
    internal Task PrepareAsync() => GetWriterAsync();

    /// <summary>Returns the record that a send would write. It waits only while a schema is being registered.</summary>
    internal async Task<ProducerRecord> SerializeAsync(OutgoingRecord<TKey, TValue> record)
    {
        Writer writer = await GetWriterAsync().NoContext();
        return writer.Typed.Serialize(new(), topic, writer.WithHeaders(record));
    }

    private Task<RecordMetadata> SendLater(OutgoingRecord<TKey, TValue> record, CancellationToken cancellation) =>
        InTurnAsync(record, (typed, whole) => typed.SendAsTask(topic, whole, cancellation), Failed, cancellation)
            .Unwrap();

    private Task PostLater(
        OutgoingRecord<TKey, TValue> record, Action<RecordMetadata, KafkaException?>? onDone,
        CancellationToken cancellation) => InTurnAsync<Task>(
            record, (typed, whole) => typed.PostRecordAsync(topic, whole, onDone, cancellation).AsTask(), Failed,
            cancellation).Unwrap();

    private Task<RecordMetadata> Failed(Exception error) => producer.FailedSend(topic, error, isSerialized: false);

    /// <summary>Waits for the serializers and the earlier sends, and returns the task of this one.</summary>
    /// <remarks>It awaits no failed task, because the error would then count as received by the application.</remarks>
    private async Task<TTask> InTurnAsync<TTask>(
        OutgoingRecord<TKey, TValue> record,
        Func<TypedProducer<TKey, TValue>, OutgoingRecord<TKey, TValue>, TTask> send, Func<Exception, TTask> fail,
        CancellationToken cancellation)
    {
        UnserializedSends.Entry entry = producer.Unserialized.Add();
        try
        {
            producer.RequireOpen();
            record = record with { Headers = PendingSend.Copy(record.Headers) };
            (Task previous, Task own, Task<Writer> resolving) = TakeTurn(entry.Removed.Task);
            Task<KafkaException> abandoned = entry.Abandoned.Task;
            await Task.WhenAny(previous, abandoned).WaitAsync(cancellation).NoContext();
            await Task.WhenAny(resolving, abandoned).WaitAsync(cancellation).NoContext();
            Exception? error =
                abandoned.IsCompleted ? await abandoned.NoContext() : resolving.Exception?.InnerException;
            if (error is not null)
            {
                return fail(error);
            }

            Writer writer = await resolving.NoContext();
            TTask sent = send(writer.Typed, writer.WithHeaders(record));
            EndTurns(own, writer);
            return sent;
        }
        catch (Exception error) when (!(error is OperationCanceledException && cancellation.IsCancellationRequested))
        {
            return fail(error);
        }
        finally
        {
            producer.Unserialized.Remove(entry);
        }
    }

    private (Task Previous, Task Own, Task<Writer> Resolving) TakeTurn(Task queued)
    {
        lock (_lock)
        {
            // A cancelled send must not let the next one overtake the earlier ones.
            Task previous = _lastTurn;
            _lastTurn = Task.WhenAll(previous, queued);
            return (previous, _lastTurn, GetWriterAsync());
        }
    }

    // Lets later sends use the serializers directly, unless another send is already waiting for its turn. They would
    // overtake that send.
    private void EndTurns(Task own, Writer writer)
    {
        lock (_lock)
        {
            if (_lastTurn == own)
            {
                _ready = writer;
            }
        }
    }

    private Task<Writer> GetWriterAsync()
    {
        lock (_lock)
        {
            if (_resolving is null or { IsCompleted: true, IsCompletedSuccessfully: false })
            {
                _resolving = ResolveAsync();
            }

            return _resolving;
        }
    }

    private async Task<Writer> ResolveAsync()
    {
        var key = await keys.ResolveAsync(topic, isKey: true).NoContext();
        var value = await values.ResolveAsync(topic, isKey: false).NoContext();
        return new(new(producer, key.Serializer, value.Serializer), [.. key.Headers, .. value.Headers]);
    }

    private sealed record Writer(TypedProducer<TKey, TValue> Typed, RecordHeader[] Headers)
    {
        public OutgoingRecord<TKey, TValue> WithHeaders(in OutgoingRecord<TKey, TValue> record) => Headers.Length == 0
            ? record
            : record with { Headers = (RecordHeader[])[.. record.Headers ?? [], .. Headers] };
    }
}
