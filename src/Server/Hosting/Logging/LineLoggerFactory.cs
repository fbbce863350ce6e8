using System.Collections.Concurrent;
using KRaftSharp.Broker;
using KRaftSharp.Broker.Config;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Hosting;

/// <summary>Writes log messages as lines of text or JSON, without reflection.</summary>
/// <remarks>Unless the level is DEBUG, it replaces two kinds of lines by counts, so that they do not hide the others:
/// those that clients cause again and again (<see cref="RepeatedLines"/>), and routine ones that come in bursts, such
/// as one for each of a thousand partitions (<see cref="LineBurst"/>).</remarks>
public sealed class LineLoggerFactory : ILoggerFactory
{
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<int, LineBurst> _bursts = new();
    private readonly ConcurrentDictionary<int, RepeatedLines> _repeats = new();
    private readonly LogLevels _levels;
    private readonly TimeProvider _time;
    private readonly LineWriter _writer;
    private readonly LineQueue? _queue;

    /// <param name="isQueued">True to write through a <see cref="LineQueue"/>, as a server's process does. Otherwise
    /// the thread that logs a line also writes it.</param>
    public LineLoggerFactory(TextWriter output, LogLevels levels, TimeProvider time, bool isQueued = false)
    {
        (_levels, _time, _writer) = (levels, time, new LineWriter(output, DescribeLoss));
        _queue = isQueued ? new LineQueue(_writer) : null;
    }

    public LogFormat Format { get; init; }

    /// <summary>About the last 1,500 lines, for a support bundle.</summary>
    internal RecentLines Recent { get; } = new(256 * 1024);

    internal bool IsJson => Format != LogFormat.Text;

    internal bool IsForJournal { get; init; }

    public ILogger CreateLogger(string categoryName) => new LineLogger(this, categoryName, _levels.For(categoryName));

    public void AddProvider(ILoggerProvider provider) =>
        throw new NotSupportedException("LineLoggerFactory does not support additional providers");

    public void Dispose()
    {
        foreach (RepeatedLines lines in _repeats.Values)
        {
            lines.WriteCounts();
        }

        foreach (LineBurst burst in _bursts.Values)
        {
            burst.End();
        }

        Drain();
    }

    /// <summary>Gives the queued lines a short time to be written, before the process ends.</summary>
    internal void Drain() => _queue?.Drain(DrainTimeout);

    /// <summary>Reads a value of kraftsharp.logging.format. An invalid one is reported as text.</summary>
    internal static LogFormat FormatOf(string? value) => value?.Trim().ToLowerInvariant() switch
    {
        "json" => LogFormat.Json,
        "ecs" => LogFormat.Ecs,
        _ => LogFormat.Text,
    };

    private LineBurst BurstOf(EventId id, string category) => _bursts.GetOrAdd(
        id.Id, _ => new LineBurst(_time, summary => Write(LogLevel.Information, category, id, summary)));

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
        string line = Print(new LogLine(_time.GetLocalNow(), level, category, id.Id, message, error, values));
        Recent.Add(line);
        if (_queue is not null)
        {
            _queue.Add(line);
        }
        else
        {
            _writer.Write(line);
        }
    }

    private string DescribeLoss(long count) => Print(new LogLine(
        _time.GetLocalNow(), LogLevel.Warning, HostingLogMessages.LoggerName, 0,
        $"{count} log messages were lost: the server log could not be written"));

    private RepeatedLines RepeatsOf(EventId id, string category) => _repeats.GetOrAdd(
        id.Id, _ => new RepeatedLines(_time, count => Write(LogLevel.Warning, category, id, count)));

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
