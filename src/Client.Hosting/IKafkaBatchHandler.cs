using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Client.Consumer;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Client.Hosting;

/// <summary>A handler for <c>AddKafkaWorker</c> that takes many records at once, as for one database transaction.
/// </summary>
/// <remarks>Each call has a new scope and a new handler. <see cref="ResilientConsumerOptions.MaxBatchSize"/> and
/// <see cref="ResilientConsumerOptions.MaxBatchWait"/> limit a batch.</remarks>
public interface IKafkaBatchHandler<TKey, TValue> : IKafkaWorker
{
    /// <summary>Handles records of one partition in their order, at least once. After an exception they come again in
    /// smaller batches, and only a record that fails alone is retried later. If all fail, the worker waits as
    /// for an outage.</summary>
    ValueTask HandleAsync(IReadOnlyList<TypedRecord<TKey, TValue>> records, CancellationToken stopping);

    /// <summary>Decides how to continue after a record has failed alone. Null takes the default action.</summary>
    /// <param name="attempt">1 for the first failure.</param>
    ValueTask<RecordErrorAction?> OnErrorAsync(
        ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping) => default;

    static IHostedService IKafkaWorker.CreateService(
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type worker,
        ResilientConsumerOptions options, IServiceProvider provider) =>
        HandlerService<TKey, TValue>.Create(worker, options, provider);
}
