using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Producer;

/// <summary>A send that waits for metadata or memory: a copy of its record, and the task of its caller.</summary>
/// <remarks>A struct, so that millions of them give the garbage collector only their tasks to move.</remarks>
internal readonly struct PendingSend
{
    private const int Null = -1;

    private readonly TaskCompletionSource<RecordMetadata> _completion;
    private readonly Memory<byte> _bytes;
    private readonly int _keyLength;
    private readonly bool _hasValue;
    private readonly bool _wantsAcknowledgement;
    private readonly long? _timestampMs;
    private readonly RecordHeader[]? _headers;
    private readonly Action<RecordMetadata, KafkaException?>? _callback;
    private readonly CancellationTokenRegistration _registration;

    /// <param name="bytes">Space for exactly the key and the value.</param>
    public PendingSend(
        in ProducerRecord record, AppendRequest request, Memory<byte> bytes, long deadlineMs,
        TaskCreationOptions completion, CancellationToken cancellation)
    {
        _completion = new TaskCompletionSource<RecordMetadata>(completion);
        (_bytes, _keyLength, _hasValue) = (bytes, record.Key?.Length ?? Null, record.Value.HasValue);
        record.Key?.CopyTo(bytes);
        record.Value?.CopyTo(bytes[Math.Max(_keyLength, 0)..]);
        _headers = Copy(record.Headers);
        (_timestampMs, Partition, DeadlineMs) = (record.TimestampMs, record.Partition, deadlineMs);
        (_wantsAcknowledgement, _callback) = (request.WantsTask, request.Callback);
        _registration = cancellation.UnsafeRegister(
            static (send, token) => ((TaskCompletionSource<RecordMetadata>)send!).TrySetCanceled(token), _completion);
    }

    public Task<RecordMetadata> Task => _completion.Task;

    public int? Partition { get; }

    /// <summary>The end of its <c>max.block.ms</c>.</summary>
    public long DeadlineMs { get; }

    public CancellationToken Cancellation => _registration.Token;

    public AppendRequest Request => new(WantsTask: false, _callback, _wantsAcknowledgement ? _completion : null);

    public static RecordHeader[]? Copy(IReadOnlyList<RecordHeader>? headers) =>
        headers?.Select(static header => new RecordHeader(header.Key.ToArray(), header.Value?.ToArray())).ToArray();

    public ProducerRecord ToRecord(string topic) => new()
    {
        Topic = topic,
        Partition = Partition,
        Key = _keyLength == Null ? null : (ReadOnlyMemory<byte>?)_bytes[.._keyLength],
        Value = _hasValue ? (ReadOnlyMemory<byte>?)_bytes[Math.Max(_keyLength, 0)..] : null,
        TimestampMs = _timestampMs,
        Headers = _headers,
    };

    /// <summary>Stops the token from completing the task, so that a cancelled send is never in a batch.</summary>
    /// <returns>False if the send is cancelled already.</returns>
    public bool TryClaim()
    {
        _registration.Dispose();
        return !Task.IsCompleted && !Cancellation.IsCancellationRequested;
    }

    /// <summary>Completes the task of a post, which waits only until its record is in a batch. The task of a send waits
    /// for the acknowledgement, so its batch completes it.</summary>
    public void OnAppended()
    {
        if (!_wantsAcknowledgement)
        {
            _completion.SetResult(default);
        }
    }

    public void Fail(string topic, Exception error, UnobservedSends? unobserved)
    {
        if (error is OperationCanceledException)
        {
            _completion.TrySetCanceled(Cancellation);
            return;
        }

        if (error is KafkaException shared)
        {
            // Many sends fail with one error, and the stack trace of a shared exception grows with each await.
            error = new KafkaException(shared.Code, shared.Message)
            {
                IsAbortable = shared.IsAbortable,
                IsFatal = shared.IsFatal,
            };
        }

        unobserved?.Watch(topic, error);
        _completion.TrySetException(error);
    }
}
