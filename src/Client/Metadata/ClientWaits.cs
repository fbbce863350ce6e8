using System.Collections.Immutable;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Client.Metadata;

/// <summary>Tracks what a client keeps retrying, such as a partition without a leader, so that the user can see why
/// nothing arrives. Thread-safe.</summary>
/// <remarks>Every leader change causes a short wait. So a wait is logged, and shown as the client's <c>WaitReason</c>,
/// only after it has lasted for three times the longest retry backoff, by default three seconds.</remarks>
internal sealed class ClientWaits(ClientOptions options, ClientRuntime runtime)
{
    private const int LastingBackoffs = 3;
    private const int MaxLines = 10;

    private readonly ILogger _logger = options.Loggers.CreateLogger(ClientLogMessages.Category);
    private ImmutableDictionary<object, Entry> _entries = ImmutableDictionary<object, Entry>.Empty;
    private int _lines;

    /// <summary>The time after which a wait is no longer normal.</summary>
    public double LastingMs => LastingBackoffs * options.RetryBackoffMax.TotalMilliseconds;

    private bool IsEmpty => Volatile.Read(ref _entries).IsEmpty;

    /// <summary>The subject and the cause of the oldest lasting wait, or null.</summary>
    public string? Reason => IsEmpty
        ? null
        : _entries.Values.Where(entry => entry.Reason is not null).MinBy(entry => entry.SinceMs)?.Reason;

    /// <summary>Records a failed attempt.</summary>
    public void Note(object subject, ErrorCode error, string? message = null)
    {
        Entry entry = ImmutableInterlocked.GetOrAdd(ref _entries, subject, new Entry(runtime.NowMs));
        if (runtime.NowMs - entry.SinceMs < LastingMs)
        {
            return;
        }

        bool isNew = entry.Reason is null;
        bool isOnlyOne = isNew && Reason is null;
        string cause = (string.IsNullOrEmpty(message) ? ErrorCodes.Message(error) : message).TrimEnd('.');
        string advice = error == ErrorCode.UnknownServerError
            ? ". 'kraftsharp cluster health' shows the cause, such as an object store that is away"
            : "";
        entry.Reason = $"{subject}: {cause}{advice}";
        if (isNew)
        {
            ClientLogMessages.Waiting(_logger, entry.Reason);
        }

        if (isOnlyOne)
        {
            TellWithoutLogger($"the client waits for {entry.Reason}");
        }
    }

    public void NoteNoLeader(TopicPartition partition, ClusterView view)
    {
        ErrorCode error = view.Topics.GetValueOrDefault(partition.Topic)?.Error ?? ErrorCode.None;
        Note(partition, error, error == ErrorCode.None ? "no leader is known" : null);
    }

    /// <summary>Warns of a setting that puts records at risk, with or without a logger.</summary>
    public void Warn(string text)
    {
        ClientLogMessages.RiskySetting(_logger, text);
        TellWithoutLogger(text);
    }

    /// <summary>Writes a line to standard error if nothing else would tell the user.</summary>
    public void TellWithoutLogger(string text)
    {
        if (options is { Loggers: NullLoggerFactory, Observer: null } && Interlocked.Increment(ref _lines) <= MaxLines)
        {
            runtime.WriteError?.Invoke(
                $"KRaftSharp: {text.ReplaceLineEndings(" ")}. Set ClientOptions.Loggers for details.");
        }
    }

    // It is generic so that the usual call, without any wait, boxes nothing.
    public void End<T>(T subject)
        where T : notnull
    {
        if (!IsEmpty)
        {
            ImmutableInterlocked.TryRemove(ref _entries, subject, out _);
        }
    }

    /// <summary>Ends the waits of the partitions that meet a condition.</summary>
    public void EndWhere(Func<TopicPartition, bool> isOver)
    {
        foreach (TopicPartition partition in IsEmpty ? [] : _entries.Keys.OfType<TopicPartition>().Where(isOver))
        {
            End(partition);
        }
    }

    private sealed class Entry(long sinceMs)
    {
        public long SinceMs => sinceMs;

        public string? Reason { get; set; }
    }
}
