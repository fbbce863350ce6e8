namespace KRaftSharp.Client.Producer;

/// <summary>Says how the caller wants the result of a record that is appended to a batch: as a task, by a callback, or
/// not at all.</summary>
/// <param name="Completion">The task that the caller already holds, if the send had to wait for metadata or memory (see
/// <c>PendingSend</c>). The batch completes it.</param>
internal readonly record struct AppendRequest(
    bool WantsTask, Action<RecordMetadata, KafkaException?>? Callback,
    TaskCompletionSource<RecordMetadata>? Completion = null);
