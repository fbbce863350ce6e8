using System.Collections.Concurrent;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>The things that a consumer service waits for, and the error that has stopped it. The health check reads
/// them. Thread-safe.</summary>
/// <param name="consumerWait">Returns what the service's consumer waits for, or null.</param>
/// <param name="hasFetched">Returns true if a broker has answered a fetch of that consumer.</param>
internal sealed class ServiceState(Func<string?> consumerWait, Func<bool> hasFetched, ILogger logger)
{
    // The steps of the poll loop without an error, after which the last error counts as over. One step proves nothing:
    // an error that lasts does not fail every poll, because the consumer backs off in between.
    private const int StepsToRecover = 10;
    private static readonly TimeSpan Backoff = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<object, string> _waits = [];
    private volatile KafkaException? _pollError;
    private volatile bool _hasFetched;
    private volatile ServiceState? _otherLoop;
    private int _stepsSinceError;

    public ServiceState(KafkaConsumer consumer, ILogger logger)
        : this(() => consumer.WaitReason, () => consumer.Assigned.Any(it => consumer.HighWatermark(it) >= 0), logger)
    {
    }

    public ILogger Logger => logger;

    /// <summary>Cancelled when the host begins to stop.</summary>
    public CancellationToken HostStopping { get; set; }

    /// <summary>Cancelled when a stopping host has only the time left that a consumer needs to close.</summary>
    public CancellationToken DrainEnd { get; set; }

    /// <summary>The gate of the service's host, or one of its own if no host has prepared it.</summary>
    public SoloGate Solo { get; set; } = new(TimeProvider.System);

    /// <summary>The producer of the retries and dead letters, if the service has one.</summary>
    public KafkaProducer? Producer { get; set; }

    public Exception? Failure { get; set; }

    public string? WaitReason => _waits.Values.Min(StringComparer.Ordinal) ?? consumerWait()
        ?? _pollError?.Message ?? Producer?.WaitReason ?? _otherLoop?.WaitReason;

    /// <summary>Returns the state for a second poll loop of this service, whose waits count as this one's.</summary>
    public ServiceState AddLoop(Func<string?> otherConsumerWait) => _otherLoop =
        new(otherConsumerWait, () => true, logger) { HostStopping = HostStopping, DrainEnd = DrainEnd };

    /// <summary>Returns a source that is cancelled when the service or its host stops. A host stops its services one
    /// after another, so with only their own tokens the last ones would have no time left to finish.</summary>
    public CancellationTokenSource LinkStop(CancellationToken own) =>
        CancellationTokenSource.CreateLinkedTokenSource(own, HostStopping);

    /// <summary>Waits for the last calls of a handler, but no longer than the timeout and the host allow.</summary>
    public async Task DrainAsync(Task calls, TimeSpan timeout) =>
        await calls.WaitAsync(timeout, DrainEnd).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>True if the service waits and tries again after this error, instead of stopping. That holds for a
    /// transient error, except for a rejected login before the first fetch, which points to wrong options.</summary>
    public bool Outlasts(KafkaException error) =>
        error.IsTransient && (_hasFetched || error.Code != ErrorCode.SaslAuthenticationFailed);

    public void BeginWait(object waiter, string reason) => _waits[waiter] = reason;

    public void BeginWait(object waiter, ConsumerRecord record, Exception error) => BeginWait(
        waiter,
        error is RecordDeserializationException
            ? error.Message
            : $"the record at {record.TopicPartition} offset {record.Offset} cannot be handled: {error.Message}");

    public void EndWait(object waiter) => _waits.TryRemove(waiter, out _);

    public Task BackOffAfterPollAsync(KafkaException error, TimeSpan pause, CancellationToken stopping)
    {
        if (IsNew(error, _pollError))
        {
            ServiceLogMessages.PollFailed(logger, error.Message);
        }

        (_pollError, _stepsSinceError) = (error, 0);
        return Task.Delay(pause, stopping);
    }

    /// <summary>Counts a step of the poll loop, which alone may call this.</summary>
    public void EndStep()
    {
        _hasFetched = _hasFetched || hasFetched();
        if (_pollError is not null && ++_stepsSinceError > StepsToRecover)
        {
            _pollError = null;
        }
    }

    /// <summary>Repeats a call until it succeeds or has an error that the service does not outlast.</summary>
    public async Task RepeatAsync(
        string operation, Func<Task> call, CancellationToken cancellation, TimeSpan? pause = null)
    {
        try
        {
            for (KafkaException? last = null; ; await Task.Delay(pause ?? Backoff, cancellation))
            {
                try
                {
                    await call();
                    return;
                }
                catch (KafkaException error) when (Outlasts(error))
                {
                    BeginWait(call, $"cannot {operation}: {error.Message}");
                    if (IsNew(error, last))
                    {
                        ServiceLogMessages.Waiting(logger, operation, error.Message);
                    }

                    last = error;
                }
            }
        }
        finally
        {
            EndWait(call);
        }
    }

    // True if an error should be logged again. Errors are compared by their code, because the text of a network error
    // changes with each attempt. The text of an unknown topic counts, because it can name another topic.
    private static bool IsNew(KafkaException error, KafkaException? last) =>
        error.Code != last?.Code || (error.Code == ErrorCode.UnknownTopicOrPartition && error.Message != last.Message);
}
