using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using KRaftSharp.Broker;
using KRaftSharp.Broker.Config;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Hosting;

/// <summary>Writes log messages as lines: time, level, message, category. No reflection, no thread.</summary>
public sealed class LineLoggerFactory(TextWriter output, LogLevels levels, TimeProvider time) : ILoggerFactory
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<int, LineBurst> _bursts = new();
    private long _lostLines;

    public ILogger CreateLogger(string categoryName) => new LineLogger(this, categoryName, levels.For(categoryName));

    public void AddProvider(ILoggerProvider provider) =>
        throw new NotSupportedException("LineLoggerFactory does not support additional providers");

    public void Dispose()
    {
        // Each line has been flushed, and the caller owns the writer.
        foreach (LineBurst burst in _bursts.Values)
        {
            burst.End();
        }
    }

    private LineBurst BurstOf(EventId id, string category) => _bursts.GetOrAdd(
        id.Id, _ => new LineBurst(time, summary => Write(LogLevel.Information, category, summary, null)));

    private void Write(LogLevel level, string category, string message, Exception? error)
    {
        StringBuilder line = new(128);
        line.Append(CultureInfo.InvariantCulture, $"[{time.GetLocalNow():yyyy-MM-dd HH:mm:ss.fff zzz}] ");
        line.Append(LogLevels.NameOf(level)).Append(' ').Append(message).Append(" (").Append(category).Append(')');
        if (error is not null)
        {
            line.AppendLine().Append(error);
        }

        lock (_lock)
        {
            try
            {
                if (_lostLines > 0)
                {
                    output.WriteLine();
                    output.WriteLine($"WARN {_lostLines} log messages were lost: the log output could not be written");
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

    private sealed class LineLogger(LineLoggerFactory factory, string category, LogThreshold threshold) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= threshold.Level && logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            bool isCounted = BrokerLogMessages.IsRoutine(eventId) && !IsEnabled(LogLevel.Debug);
            if (IsEnabled(logLevel) && (!isCounted || factory.BurstOf(eventId, category).Admits(state, formatter)))
            {
                factory.Write(logLevel, category, formatter(state, exception), exception);
            }
        }
    }
}
