using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>The objects that a <see cref="RecordRunner"/> works with.</summary>
/// <param name="Move">See <see cref="RecordCopier.MoveAsync"/>.</param>
internal sealed record RecordRunnerServices(
    Func<ConsumerRecord, CancellationToken, ValueTask> Handle,
    Func<ConsumerRecord, Exception, int, CancellationToken, ValueTask<RecordErrorAction>> OnError,
    Func<ConsumerRecord, string, FailureNote, CancellationToken, Task<RetryStage?>> Move,
    TimeProvider Time, ServiceState State);
