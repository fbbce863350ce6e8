using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Turns the warnings of the relay's producer into debug messages.</summary>
/// <remarks>A producer warns of each batch that fails, because its records would be lost. The relay's records stay in
/// the outbox, and the relay itself logs each cause once.</remarks>
internal sealed class RelayLoggers(ILoggerFactory loggers) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) => categoryName == ClientLogMessages.ProducerCategory
        ? new DebugLogger(loggers.CreateLogger(categoryName))
        : loggers.CreateLogger(categoryName);

    public void AddProvider(ILoggerProvider provider) => loggers.AddProvider(provider);

    public void Dispose()
    {
    }

    private sealed class DebugLogger(ILogger logger) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => logger.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(Lower(logLevel));

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            LogLevel level = Lower(logLevel);
            logger.Log(level, eventId, state, exception, formatter);
        }

        private static LogLevel Lower(LogLevel level) => level > LogLevel.Debug ? LogLevel.Debug : level;
    }
}
