using System.Diagnostics;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Network;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;
using KRaftSharp.Client.Sharing;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Client.Hosting;

/// <summary>The background service of a queue worker: a member of a share group that calls a handler.</summary>
internal sealed class QueueService<TKey, TValue> : BackgroundService, IConsumerService, IHealthSource
{
    private readonly ServiceClock _consumerClock = new();
    private readonly ScopedHandler<TKey, TValue> _handler;
    private readonly KafkaShareConsumer _consumer;
    private readonly TypedShareConsumer<TKey, TValue> _typed;
    private readonly QueueWorkerOptions _options;
    private readonly ShareConsumerOptions _member;
    private TimeProvider _time = TimeProvider.System;
    private QueueSetup? _setup;

    /// <exception cref="KafkaConfigException">The options are invalid, or a type has no serde.</exception>
    public QueueService(Type handler, QueueWorkerOptions options, IInbox? inbox, IServiceProvider provider)
    {
        _options = options.FindError() is { } error ? throw new KafkaConfigException(error) : options;
        (Serde<TKey> keys, Serde<TValue> values) = (Serdes.Find<TKey>(provider), Serdes.Find<TValue>(provider));
        _member = HostLoggers.Logged(
            options.ShareConsumer with { AcknowledgementMode = AcknowledgementMode.Explicit }, provider);
        _handler = new(handler, inbox, new(_member.GroupId), provider);
        _consumer = KafkaShareConsumer.Create(_member, SocketRuntime.Create(_member) with { Time = _consumerClock });
        _typed = new(_consumer, keys.Deserializer, values.Deserializer);
        State = new(() => _consumer.WaitReason, () => _consumer.AcquisitionLockTimeout is not null, _handler.Logger);
    }

    public Type Handler => _handler.Type;

    public ServiceState State { get; }

    public WorkerPlan Plan => new(_member.BootstrapServers, _member.GroupId, _options.Topics, _options.DrainTimeout);

    public IEnumerable<string> Problems => _setup?.Problems.Select(problem => $"{Handler.Name} {problem}") ?? [];

    public void UseClock(TimeProvider time) => _time = time;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await _handler.CheckAsync();
        await base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        _consumerClock.Follow(_time);
        using CancellationTokenSource stop = State.LinkStop(stoppingToken);
        using StarvationGuard guard = new(_options.MaxConcurrency);
        await using KafkaAdmin admin = KafkaAdmin.Create(_member);
        _setup = new(admin, _member, _options, _time, State);
        State.Producer = KafkaProducer.Create(
            ProducerOptions.FromClient(_member) with { Partitioner = new RetryPartitioner(_setup.Topics) });
        try
        {
            await using RecordCopier copier =
                new(_setup.Topics, State.Producer, _time, State) { PreservesHeaders = true };
            QueuePump pump =
                new(_consumer, _options, new(ProcessAsync, _handler.OnErrorAsync, admin, _setup, copier, _time, State));
            await ServiceLoop.RunAsync(
                pump, (_, stopping) => pump.SubscribeAsync(stopping), pump.StepAsync, JobRunner.RetryPause, State,
                stop.Token);
        }
        finally
        {
            await State.Producer.CloseAsync(TimeSpan.Zero); // the job of a pending copy is not acknowledged
        }
    }

    private async ValueTask ProcessAsync(ConsumerRecord record, CancellationToken aborted)
    {
        using Activity? span = _consumer.StartProcess(record);
        try
        {
            await _handler.HandleAsync(await _typed.DeserializeAsync(record, aborted), aborted);
        }
        catch (Exception error) when (span is not null && !aborted.IsCancellationRequested)
        {
            ProcessSpans.MarkFailed(span, error);
            RecordTraces.NoteFailure(record, span);
            throw;
        }
    }
}
