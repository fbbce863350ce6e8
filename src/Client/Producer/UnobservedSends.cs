using KRaftSharp.Client.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Client.Producer;

/// <summary>Writes the send errors that the application did not receive to standard error. Thread-safe.</summary>
/// <remarks>Errors are grouped by topic and type. One received error covers its group, because Task.WhenAll throws only
/// one. The report is delayed, also beyond the close of the producer, because a task can be awaited later.</remarks>
internal sealed class UnobservedSends(TimeProvider time, Action<string> writeLine)
{
    public const int DelayMs = 5000;
    public const int MaxLines = 100;

    private const int MaxChecksPerGroup = 10_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Topic, string Type, bool IsWrapped), Group> _groups = [];
    private ITimer? _timer;
    private int _lines;

    /// <summary>Returns null if a logger, an interceptor or the commit of a transaction gets the errors.</summary>
    public static UnobservedSends? Create(ProducerOptions options, ClientRuntime runtime) =>
        options is { Loggers: NullLoggerFactory, Interceptors.Count: 0, TransactionalId: null }
        && runtime.WriteError is { } writeLine ? new(runtime.Time, writeLine) : null;

    /// <summary>Watches an exception that is about to fail one task.</summary>
    /// <param name="isWrapped">Separates a wrapper's errors from the inner ones, which the wrapper receives.</param>
    public void Watch(string topic, Exception error, bool isWrapped = false) =>
        Watch(topic, error, 1, ReceiptOf(error), isWrapped);

    /// <summary>Returns a check whether the task that is about to fail with an exception has been awaited.</summary>
    public static Func<bool> ReceiptOf(Exception error)
    {
        // A task does not tell if it was awaited, but each await extends the stack trace of its exception.
        string? before = error.StackTrace;
        return () => error.StackTrace != before;
    }

    public void Watch(string topic, Exception error, int records, Func<bool> isReceived, bool isWrapped = false)
    {
        var key = (topic, KafkaTracing.ErrorTypeOf(error), isWrapped);
        lock (_gate)
        {
            if (!_groups.TryGetValue(key, out Group? group))
            {
                if (_lines + _groups.Count >= MaxLines)
                {
                    return;
                }

                _groups[key] = group = new Group(error.Message, time.GetTimestamp());
            }

            group.Records += records;
            if (group.Checks.Count < MaxChecksPerGroup)
            {
                group.Checks.Add(isReceived);
            }

            if (_timer is null)
            {
                TimeSpan second = TimeSpan.FromSeconds(1);
                _timer = time.CreateTimer(_ => Report(DelayMs), null, second, second);
                AppDomain.CurrentDomain.ProcessExit += OnExit;
            }
        }
    }

    /// <summary>Returns a task with the result of a send, and watches its error.</summary>
    public Task<RecordMetadata> Wrap(string topic, Task<RecordMetadata> send)
    {
        TaskCompletionSource<RecordMetadata> outer = new();
        _ = send.ContinueWith(
            Forward, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return outer.Task;

        void Forward(Task<RecordMetadata> completed)
        {
            if (completed.Exception?.InnerException is { } error)
            {
                Watch(topic, error, isWrapped: true);
            }

            outer.SetFromTask(completed);
        }
    }

    private void OnExit(object? sender, EventArgs arguments) => Report(minAgeMs: 0);

    internal void Report(int minAgeMs)
    {
        List<string> lines = [];
        lock (_gate)
        {
            foreach (var (key, group) in _groups)
            {
                if (time.GetElapsedTime(group.CreatedAt).TotalMilliseconds >= minAgeMs && _groups.Remove(key)
                    && !group.Checks.Exists(static isReceived => isReceived()))
                {
                    lines.Add($"KRaftSharp: {group.Records} send(s) to topic '{key.Topic}' failed and were not "
                        + $"awaited: {group.Reason.TrimEnd('.')}. Await each send or set ClientOptions.Loggers."
                        + (++_lines == MaxLines ? " Further errors of this producer are not shown." : ""));
                }
            }

            if (_groups.Count == 0)
            {
                _timer?.Dispose();
                _timer = null;
                AppDomain.CurrentDomain.ProcessExit -= OnExit;
            }
        }

        lines.ForEach(writeLine);
    }

    private sealed record Group(string Reason, long CreatedAt)
    {
        public long Records { get; set; }

        public List<Func<bool>> Checks { get; } = [];
    }
}
