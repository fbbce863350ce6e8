using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>A consumer service that retries failed records and then moves them to a dead letter topic, and handles
/// different keys in parallel.</summary>
/// <remarks>Delivery is at least once: an offset is committed when all earlier records are handled or stored in the
/// next topic. Handlers run while the consumer polls, so they must not use it. The producer must not be transactional
/// and should keep <see cref="Acks.All"/>; the service does not close it.</remarks>
public abstract class ResilientConsumerService<TKey, TValue> : KafkaConsumerService<TKey, TValue>, IKafkaWorker
{
    private readonly RetryTopics _topics;
    private readonly RetryTopicSetup _setup;
    private readonly KafkaProducer _producer;
    private readonly ServiceClock _clock;

    /// <exception cref="KafkaConfigException">The options are invalid.</exception>
    protected ResilientConsumerService(
        ResilientConsumerOptions options, KafkaProducer producer, IDeserializer<TKey> keys,
        IDeserializer<TValue> values, ILogger logger)
        : base(options.CreateConsumer(out ServiceClock clock), keys, values, logger) =>
        (_topics, _setup, _producer, _clock) = Assemble(options, producer, clock);

    /// <exception cref="KafkaConfigException">The options are invalid.</exception>
    protected ResilientConsumerService(
        ResilientConsumerOptions options, KafkaProducer producer, IDeserializer<TKey> keys,
        IAsyncDeserializer<TValue> values, ILogger logger)
        : base(options.CreateConsumer(out ServiceClock clock), keys, values, logger) =>
        (_topics, _setup, _producer, _clock) = Assemble(options, producer, clock);

    /// <exception cref="KafkaConfigException">The options are invalid.</exception>
    protected ResilientConsumerService(
        ResilientConsumerOptions options, KafkaProducer producer, IAsyncDeserializer<TKey> keys,
        IAsyncDeserializer<TValue> values, ILogger logger)
        : base(options.CreateConsumer(out ServiceClock clock), keys, values, logger) =>
        (_topics, _setup, _producer, _clock) = Assemble(options, producer, clock);

    private protected sealed override WorkerPlan Plan => new(
        Consumer.Options.BootstrapServers, Consumer.Options.GroupId!, _topics.Options.Topics,
        _topics.Options.DrainTimeout);

    /// <summary>Null for a service that takes one record at a time.</summary>
    private protected virtual Func<IReadOnlyList<TypedRecord<TKey, TValue>>, CancellationToken, ValueTask>?
        BatchHandler => null;

    static IHostedService IKafkaWorker.CreateService(
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type worker,
        ResilientConsumerOptions options, IServiceProvider provider) =>
        (IHostedService)ActivatorUtilities.CreateInstance(provider, worker, options);

    /// <summary>Creates the retry and dead letter topics that do not exist.</summary>
    protected sealed override ValueTask BeginAsync(KafkaConsumer consumer, CancellationToken stopping) =>
        _setup.CreateMissingAsync(stopping);

    /// <summary>Decides how to continue after a failure. By default a handler's error gets
    /// <see cref="RecordErrorAction.RetryInOrder"/>, an unreadable record
    /// is a dead letter, and an outage of the cluster or the schema registry pauses the service. An error
    /// that can be another outage gets <see cref="RecordErrorAction.WaitOrRetryLater"/>: a transient error of a
    /// database, an error of the network, a timeout, and any error of a batch handler.</summary>
    /// <param name="attempt">1 for the first failure. It counts across retry topics, but not during a pause or an
    /// outage.</param>
    protected override ValueTask<RecordErrorAction> OnErrorAsync(
        ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping) =>
        new(Outages.ActionFor(exception, isOfBatch: BatchHandler is not null));

    /// <inheritdoc/>
    protected sealed override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        _clock.Follow(Clock);
        using CancellationTokenSource stop = State.LinkStop(stoppingToken);
        using StarvationGuard guard = new(_topics.Options.MaxConcurrency);
        await using RecordCopier copier = new(_topics, _producer, Clock, State);
        RecordRunnerServices services = new(ProcessAsync, OnErrorAsync, copier.MoveAsync, Clock, State);
        using RecordRunner runner = new(_topics.Options, services, RetryPause, stop.Token)
        {
            Batching = BatchHandler is { } handle
                ? new((records, aborted) => ProcessAsync(records, handle, aborted), _topics.Options, _clock)
                : null,
        };
        RecordPump pump = new(Consumer, _topics, runner, RetryPause, Clock, State);
        WorkerSubscription subscription = new(Consumer, _topics, _setup, pump, TimeProvider.System, Logger);
        await ServiceLoop.RunAsync(Consumer, SubscribeAsync, StepAsync, RetryPause, State, stop.Token);

        async ValueTask SubscribeAsync(KafkaConsumer consumer, CancellationToken stopping)
        {
            await BeginAsync(consumer, stopping);
            await subscription.BeginAsync(stopping);
        }

        async Task StepAsync(CancellationToken stopping)
        {
            await subscription.UpdateAsync(stopping);
            await pump.StepAsync(stopping);
        }
    }

    private (RetryTopics, RetryTopicSetup, KafkaProducer, ServiceClock) Assemble(
        ResilientConsumerOptions options, KafkaProducer producer, ServiceClock clock)
    {
        if (BatchHandler is null && options is not { MaxBatchSize: null, MaxBatchWait: null })
        {
            throw new KafkaConfigException(
                $"MaxBatchSize and MaxBatchWait have no effect on {Handler.Name}. Implement IKafkaBatchHandler");
        }

        State.Producer = producer;
        Clock = producer.Time; // until the host's start sets its own
        RetryTopics topics = new(options);
        return (topics, new(topics, Logger), producer, clock);
    }
}
