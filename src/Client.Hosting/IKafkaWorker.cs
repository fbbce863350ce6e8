using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Client.Configuration;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Client.Hosting;

/// <summary>A class that <c>AddKafkaWorker</c> accepts. Implement <see cref="IKafkaHandler{TKey, TValue}"/> or
/// <see cref="IKafkaBatchHandler{TKey, TValue}"/>, or derive from <see cref="ResilientConsumerService{TKey, TValue}"/>.
/// </summary>
public interface IKafkaWorker
{
    // The generic handler interfaces implement this static member, because they know the key and value types. So
    // AddKafkaWorker can create the service without reflection.
    internal static abstract IHostedService CreateService(
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type worker,
        ResilientConsumerOptions options, IServiceProvider provider);

    internal static virtual IHostedService CreateQueueService(
        Type worker, QueueWorkerOptions options, IInbox? inbox, IServiceProvider provider) =>
        throw new KafkaConfigException(
            $"{worker.Name} cannot be a queue worker, which handles single records. Implement IKafkaHandler");
}
