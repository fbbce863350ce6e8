using System.Collections.Immutable;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Metadata;

/// <summary>The partitions and the group whose requests a client is repeating. Thread-safe.</summary>
/// <remarks>A short wait belongs to every change of a leader, so only a lasting one is logged and reported.</remarks>
internal sealed class ClientWaits(ClientOptions options, ClientRuntime runtime)
{
    private const int LastingBackoffs = 3;

    private readonly ILogger _logger = options.Loggers.CreateLogger(ClientLogMessages.Category);
    private ImmutableDictionary<object, Entry> _entries = ImmutableDictionary<object, Entry>.Empty;

    private bool IsEmpty => Volatile.Read(ref _entries).IsEmpty;

    /// <summary>The subject and the cause of the oldest lasting wait, or null.</summary>
    public string? Reason => IsEmpty
        ? null
        : _entries.Values.Where(entry => entry.Reason is not null).MinBy(entry => entry.SinceMs)?.Reason;

    /// <summary>Records a failed attempt.</summary>
    public void Note(object subject, ErrorCode error, string? message = null)
    {
        Entry entry = ImmutableInterlocked.GetOrAdd(ref _entries, subject, new Entry(runtime.NowMs));
        if (runtime.NowMs - entry.SinceMs < LastingBackoffs * options.RetryBackoffMax.TotalMilliseconds)
        {
            return;
        }

        bool isNew = entry.Reason is null;
        string cause = (string.IsNullOrEmpty(message) ? ErrorCodes.Message(error) : message).TrimEnd('.');
        string advice = error == ErrorCode.UnknownServerError
            ? ". 'kraftsharp cluster health' shows the cause, such as a remote store that is away"
            : "";
        entry.Reason = $"{subject}: {cause}{advice}";
        if (isNew)
        {
            ClientLogMessages.Waiting(_logger, entry.Reason);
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
