using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Serialization;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Client.Hosting;

/// <summary>The handler of a worker, for <c>AddKafkaWorker</c> or <c>AddKafkaQueueWorker</c>.</summary>
/// <remarks>Each attempt has a new scope and a new handler, so the constructor can take scoped services such as a
/// database context. Keys and values are read by the registered <see cref="Serde{T}"/> of their type.</remarks>
public interface IKafkaHandler<TKey, TValue> : IKafkaWorker
{
    /// <summary>Handles one record, at least once. After an exception, the record is retried later, or waits for the
    /// end of an outage. <see cref="TypedRecord{TKey, TValue}.Call"/> has the attempt and the deadline.</summary>
    ValueTask HandleAsync(TypedRecord<TKey, TValue> record, CancellationToken stopping);

    /// <summary>Decides how to continue after a failure, in a scope of its own. Null takes the default action of
    /// <see cref="ResilientConsumerService{TKey, TValue}"/>.</summary>
    /// <param name="attempt">1 for the first failure. In a queue worker, it counts each failure of the job, and each
    /// crash. In a worker, it does not advance during a pause or an outage.</param>
    ValueTask<RecordErrorAction?> OnErrorAsync(
        ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping) => default;

    static IHostedService IKafkaWorker.CreateService(
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type worker,
        ResilientConsumerOptions options, IServiceProvider provider) =>
        HandlerService<TKey, TValue>.Create(worker, options, provider);

    static IHostedService IKafkaWorker.CreateQueueService(
        Type worker, QueueWorkerOptions options, IInbox? inbox, IServiceProvider provider) =>
        new QueueService<TKey, TValue>(worker, options, inbox, provider);
}
