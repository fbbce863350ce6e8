using System.Collections.Concurrent;
using KRaftSharp.Broker;
using KRaftSharp.Broker.Config;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Hosting;

/// <summary>Writes log messages as lines of text or JSON. No reflection, no thread.</summary>
public sealed class LineLoggerFactory(TextWriter output, LogLevels levels, TimeProvider time) : ILoggerFactory
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<int, LineBurst> _bursts = new();
    private readonly ConcurrentDictionary<int, RepeatedLines> _repeats = new();
    private long _lostLines;

    public LogFormat Format { get; init; }

    internal bool IsJson => Format != LogFormat.Text;

    internal bool IsForJournal { get; init; }

    public ILogger CreateLogger(string categoryName) => new LineLogger(this, categoryName, levels.For(categoryName));

    public void AddProvider(ILoggerProvider provider) =>
        throw new NotSupportedException("LineLoggerFactory does not support additional providers");

    public void Dispose()
    {
        foreach (RepeatedLines lines in _repeats.Values)
        {
            lines.WriteCounts();
        }

        // The writer is neither flushed nor closed here: each line has been flushed, and the caller owns the writer.
        foreach (LineBurst burst in _bursts.Values)
        {
            burst.End();
        }
    }

    /// <summary>Reads a value of kraftsharp.logging.format. An invalid one is reported as text.</summary>
    internal static LogFormat FormatOf(string? value) => value?.Trim().ToLowerInvariant() switch
    {
        "json" => LogFormat.Json,
        "ecs" => LogFormat.Ecs,
        _ => LogFormat.Text,
    };

    private LineBurst BurstOf(EventId id, string category) => _bursts.GetOrAdd(
        id.Id, _ => new LineBurst(time, summary => Write(LogLevel.Information, category, id, summary)));

    private string Print(LogLine line)
    {
        string text = Format switch
        {
            LogFormat.Json => line.ToJson(),
            LogFormat.Ecs => line.ToEcs(),
            _ => line.ToText(),
        };
        return IsForJournal ? Journal.Mark(line.Level, text) : text;
    }

    private void Write(
        LogLevel level, string category, EventId id, string message, Exception? error = null,
        IReadOnlyList<KeyValuePair<string, object?>>? values = null)
    {
        string line = Print(new LogLine(time.GetLocalNow(), level, category, id.Id, message, error, values));
        lock (_lock)
        {
            try
            {
                if (_lostLines > 0)
                {
                    // Begin with a line break, because the failed write can have left a part of its line.
                    output.WriteLine();
                    output.WriteLine(Print(new LogLine(
                        time.GetLocalNow(), LogLevel.Warning, ServerRun.LoggerName, 0,
                        $"{_lostLines} log messages were lost: the server log could not be written")));
                }

                output.WriteLine(line);
                output.Flush();
                _lostLines = 0;
            }
            catch (Exception failure) when (
                failure is IOException or UnauthorizedAccessException or ArgumentException)
            {
                // A full disk, a closed descriptor or a file size limit must not fail the code that logs.
                _lostLines++;
            }
        }
    }

    private RepeatedLines RepeatsOf(EventId id, string category) => _repeats.GetOrAdd(
        id.Id, _ => new RepeatedLines(time, count => Write(LogLevel.Warning, category, id, count)));

    private sealed class LineLogger(LineLoggerFactory factory, string category, LogThreshold threshold) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= threshold.Level && logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (BrokerLogMessages.IsRepeatedByClients(eventId) && IsEnabled(logLevel) && !IsEnabled(LogLevel.Debug)
                && !factory.RepeatsOf(eventId, category).Admits(formatter(state, exception)))
            {
                return;
            }

            bool isCounted = BrokerLogMessages.IsRoutine(eventId) && !IsEnabled(LogLevel.Debug);
            if (IsEnabled(logLevel) && (!isCounted || factory.BurstOf(eventId, category).Admits(state, formatter)))
            {
                factory.Write(
                    logLevel, category, eventId, formatter(state, exception), exception,
                    factory.IsJson ? state as IReadOnlyList<KeyValuePair<string, object?>> : null);
            }
        }
    }
}
