using KRaftSharp.Client.Serialization;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Producer;

/// <summary>Sends typed records to one topic through a <see cref="KafkaProducer"/>, which can be shared. Its creation
/// never waits: a schema is registered at the first send.</summary>
/// <remarks>If the registry fails, the sends that waited for it fail, and the next one tries again. Thread-safe.
/// </remarks>
public sealed class TopicProducer<TKey, TValue>(
    KafkaProducer producer, string topic, Serde<TKey> keys, Serde<TValue> values)
{
    private readonly Lock _lock = new();
    private Task<Writer>? _resolving;
    private Task _lastTurn = Task.CompletedTask;
    private volatile Writer? _ready;

    public string Topic => topic;

    /// <summary>Sends a record and completes when it is acknowledged. Sends that start in order keep that order within
    /// a partition.</summary>
    /// <exception cref="KafkaException">The record was not written, or its result is unknown.</exception>
    public ValueTask<RecordMetadata> SendAsync(
        TKey key, TValue value, IReadOnlyList<RecordHeader>? headers = null,
        CancellationToken cancellation = default) => _ready is { } writer
            ? Send(writer, key, value, headers, cancellation)
            : SendInTurnAsync(key, value, headers, cancellation);

    private ValueTask<RecordMetadata> Send(
        Writer writer, TKey key, TValue value, IReadOnlyList<RecordHeader>? headers, CancellationToken cancellation) =>
        writer.Typed.SendAsync(
            topic, key, value, writer.Headers.Length == 0 ? headers : [.. headers ?? [], .. writer.Headers],
            partition: null, cancellation);

    private async ValueTask<RecordMetadata> SendInTurnAsync(
        TKey key, TValue value, IReadOnlyList<RecordHeader>? headers, CancellationToken cancellation)
    {
        TaskCompletionSource queued = new(TaskCreationOptions.RunContinuationsAsynchronously);
        (Task previous, Task own, Task<Writer> resolving) = TakeTurn(queued.Task);
        Task<RecordMetadata> send;
        try
        {
            await previous.WaitAsync(cancellation);
            Writer writer = await resolving.WaitAsync(cancellation);
            send = Send(writer, key, value, headers, cancellation).AsTask();
            EndTurns(own, writer);
        }
        finally
        {
            queued.SetResult();
        }

        return await send;
    }

    private (Task Previous, Task Own, Task<Writer> Resolving) TakeTurn(Task queued)
    {
        lock (_lock)
        {
            if (_resolving is null or { IsCompleted: true, IsCompletedSuccessfully: false })
            {
                _resolving = ResolveAsync();
            }

            // A cancelled send must not let the next one overtake the earlier ones.
            Task previous = _lastTurn;
            _lastTurn = Task.WhenAll(previous, queued);
            return (previous, _lastTurn, _resolving);
        }
    }

    // A send may take the direct path only when no earlier one waits.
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

    private async Task<Writer> ResolveAsync()
    {
        try
        {
            var key = await keys.ResolveAsync(topic, isKey: true);
            var value = await values.ResolveAsync(topic, isKey: false);
            return new(new(producer, key.Serializer, value.Serializer), [.. key.Headers, .. value.Headers]);
        }
        catch (Exception error)
        {
            producer.Failures.Log(topic, error);
            throw;
        }
    }

    private sealed record Writer(TypedProducer<TKey, TValue> Typed, RecordHeader[] Headers);
}
