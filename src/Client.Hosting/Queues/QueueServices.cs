using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>The objects that the parts of a queue worker work with.</summary>
/// <param name="OnError">Returns the handler's action after a failure, or null for the default.</param>
/// <param name="Time">The clock of the delays and pauses.</param>
internal sealed record QueueServices(
    Func<ConsumerRecord, CancellationToken, ValueTask> Handle,
    Func<ConsumerRecord, Exception, int, CancellationToken, ValueTask<RecordErrorAction?>> OnError,
    KafkaAdmin Admin, QueueSetup Setup, RecordCopier Copier, TimeProvider Time, ServiceState State);
