using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>The objects that a <see cref="QueuePump"/> works with.</summary>
/// <param name="Handle">Returns false if an inbox has skipped the record.</param>
/// <param name="OnError">Returns the handler's action after a failure, or null for the default.</param>
/// <param name="Time">The clock of the delays and pauses.</param>
internal sealed record QueueServices(
    Func<ConsumerRecord, CancellationToken, ValueTask<bool>> Handle,
    Func<ConsumerRecord, Exception, int, CancellationToken, ValueTask<RecordErrorAction?>> OnError,
    KafkaAdmin Admin, TimeProvider Time, ServiceState State);
