using KRaftSharp.Client.Diagnostics;
using KRaftSharp.Client.Producer.Transactions;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Producer;

/// <summary>Reports records that fail before they are in a batch, since their tasks may never be awaited.</summary>
/// <remarks>Thread-safe. Repeats of an error within a second are logged as one line with their count.</remarks>
internal sealed class SendFailures(
    ProducerOptions options, ClientRuntime runtime, Interceptors interceptors, ProducerTransactionState? transaction)
{
    private const long RepeatWindowMs = 1000;

    private readonly ILogger _logger = options.Loggers.CreateLogger(ClientLogMessages.ProducerCategory);
    private readonly MessagingTelemetry _telemetry = new(options.TelemetryId, options.ParseBootstrap()[0]);
    private readonly Lock _gate = new();
    private (string Topic, string Reason) _last;
    private long _loggedAtMs;
    private int _repeats;

    public void Report(string topic, int? partition, Exception error)
    {
        KafkaException failure = error as KafkaException ?? new KafkaException(error.Message, error);
        if (error is not OperationCanceledException && transaction?.Phase == TransactionPhase.InTransaction)
        {
            // The transaction must not commit without this record.
            transaction.BatchFailed(failure.Code, failure.Message, hadSequence: false);
        }

        interceptors.OnAcknowledged(new RecordMetadata(new TopicPartition(topic, partition ?? -1), -1, -1), failure);
        Log(topic, error);
    }

    /// <summary>Reports a record that was not serialized, just before its task fails with the error.</summary>
    public void ReportUnserialized(string topic, Exception error)
    {
        transaction?.SerializerFailed(error.Message, UnobservedSends.ReceiptOf(error));
        Log(topic, error);
    }

    /// <summary>Logs and counts a failed record.</summary>
    private void Log(string topic, Exception error)
    {
        string errorType = KafkaTracing.ErrorTypeOf(error);
        ClientMetrics.RecordFailed(options.TelemetryId, topic, errorType);
        _telemetry.Sent(topic, 1, errorType);
        lock (_gate)
        {
            if (_last == (topic, error.Message) && runtime.NowMs - _loggedAtMs < RepeatWindowMs)
            {
                _repeats++;
                return;
            }

            LogRepeats();
            (_last, _loggedAtMs) = ((topic, error.Message), runtime.NowMs);
            ProducerLogMessages.SendFailed(_logger, topic, error.Message);
        }
    }

    public void LogRepeats()
    {
        lock (_gate)
        {
            if (_repeats > 0)
            {
                ProducerLogMessages.MoreSendsFailed(_logger, _repeats, _last.Topic, _last.Reason);
                _repeats = 0;
            }
        }
    }
}
