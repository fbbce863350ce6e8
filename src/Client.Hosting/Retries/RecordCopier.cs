using System.Diagnostics;
using System.Globalization;
using System.Text;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Hosting;

/// <summary>Writes failed records to retry and dead letter topics. Thread-safe.</summary>
/// <remarks>The original can have been written with higher limits or with compression. A copy that the application's
/// producer cannot write is therefore compressed by a second producer without a size limit.</remarks>
internal sealed class RecordCopier(RetryTopics topics, KafkaProducer producer, TimeProvider time, ServiceState state)
    : IAsyncDisposable
{
    private const int MaxReasonLength = 1000;
    private const int MaxLargeBytes = 1 << 30;

    // One large copy at a time limits the memory and the size of a request.
    private readonly SemaphoreSlim _largeTurn = new(1);
    private readonly Lazy<KafkaProducer> _large = new(() => KafkaProducer.Create(producer.Options with
    {
        MaxRequestSize = MaxLargeBytes,
        BufferMemory = MaxLargeBytes,
        Compression = CompressionCodec.Zstd,
        CompressionLevel = null,
        TransactionalId = null,
    }));

    /// <summary>True if a retry is handled as its original, which may be a dead letter with such headers of its own.
    /// </summary>
    public bool PreservesHeaders { get; init; }

    /// <summary>Returns true if a record in a retry topic came there for an exception of the same type.</summary>
    public static bool WasMovedFor(ConsumerRecord retry, Exception error) =>
        DeadLetterHeaders.Read(retry, DeadLetterHeaders.Message)?.StartsWith(KindOf(error), StringComparison.Ordinal)
            ?? false;

    /// <returns>Null if the record has moved, or the stage of a retry topic that is too small for it.</returns>
    public async Task<RetryStage?> MoveAsync(
        ConsumerRecord record, string topic, FailureNote note, CancellationToken cancellation)
    {
        (TopicPartition partition, long offset) = (record.TopicPartition, record.Offset);
        (Exception error, int attempt, _) = note;
        using Activity? span = RecordTraces.StartMove(record, topic);
        if (!await TryCopyAsync(record, topic, note, cancellation))
        {
            if (topics.Stages.GetValueOrDefault(topic) is { Delay: not null } skipped)
            {
                ServiceLogMessages.RetriedInPlace(state.Logger, partition, offset, attempt, topic, error);
                return skipped;
            }

            ServiceLogMessages.TooLarge(state.Logger, partition, offset, topic);
            ProducerRecord reference = new() { Topic = topic, Headers = HeadersOf(record, note) };
            await SendAsync(producer, reference, cancellation);
        }

        ServiceLogMessages.Forwarded(state.Logger, partition, offset, attempt, topic, error);
        return null;
    }

    // The producer is closed without a wait. A copy that is still pending can be dropped, because its original is not
    // committed and will be read again.
    public ValueTask DisposeAsync() => _large.IsValueCreated ? _large.Value.CloseAsync(TimeSpan.Zero) : default;

    /// <summary>Returns false if the record is too large for the topic even with compression.</summary>
    public async Task<bool> TryCopyAsync(
        ConsumerRecord record, string topic, FailureNote note, CancellationToken cancellation)
    {
        RecordHeader[] headers =
        [
            .. DeadLetterHeaders.Strip(record, keepsOrigin: false),
            .. PreservesHeaders && topics.IsRetryTopic(topic) ? DeadLetterHeaders.Preserve(record) : [],
            .. HeadersOf(record, note),
        ];
        ProducerRecord copy = new() { Topic = topic, Key = record.Key, Value = record.Value, Headers = headers };
        int size = RecordBatchBuilder.MaxSizeOf(record.Key?.Length ?? 0, record.Value?.Length ?? 0, headers);
        if (size <= producer.Options.MaxRequestSize && await TrySendAsync(producer, copy, cancellation))
        {
            return true;
        }

        await _largeTurn.WaitAsync(cancellation);
        try
        {
            return await TrySendAsync(_large.Value, copy, cancellation);
        }
        finally
        {
            _largeTurn.Release();
        }
    }

    private static string KindOf(Exception error) => $"{error.GetType().FullName}: ";

    private static RecordHeader Header(string name, string value) => new(name, Encoding.UTF8.GetBytes(value));

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private RecordHeader[] HeadersOf(ConsumerRecord record, FailureNote note)
    {
        string reason = KindOf(note.Error) + note.Error.Message;
        return
        [
            Origin(DeadLetterHeaders.Topic, record.Topic),
            Origin(DeadLetterHeaders.TopicId, record.TopicId.ToString()),
            Origin(DeadLetterHeaders.Partition, Text(record.Partition)),
            Origin(DeadLetterHeaders.Offset, Text(record.Offset)),
            Origin(DeadLetterHeaders.Timestamp, Text(record.TimestampMs)),
            Header(DeadLetterHeaders.Group, topics.Group),
            Header(DeadLetterHeaders.DeliveryCount, Text(note.Attempts)),
            Header(DeadLetterHeaders.Message, reason[..Math.Min(reason.Length, MaxReasonLength)]),
            .. note.OptionalHeaders().Select(header => Header(header.Name, Text(header.Value))),
        ];

        RecordHeader Origin(string name, string value) =>
            Header(name, topics.Stages[record.Topic].Inherited(record, name) ?? value);
    }

    private async Task<bool> TrySendAsync(KafkaProducer through, ProducerRecord copy, CancellationToken cancellation)
    {
        try
        {
            await SendAsync(through, copy, cancellation);
            return true;
        }
        catch (KafkaException large) when (large.Code is ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge)
        {
            return false;
        }
    }

    // The delay of a retry counts from the copy's timestamp. So the timestamp comes from the same clock that later
    // measures the delay.
    private Task SendAsync(KafkaProducer through, ProducerRecord copy, CancellationToken cancellation) =>
        state.RepeatAsync(
            $"write to {copy.Topic}",
            () => through.SendAsync(
                copy with { TimestampMs = time.GetUtcNow().ToUnixTimeMilliseconds() }, cancellation).AsTask(),
            cancellation);
}
