using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting.Sections;

/// <summary>Collects the keys that <c>FromProperties</c> reports as unknown, and logs its other warnings.</summary>
internal sealed class UnknownKeys(ILogger logger) : ILoggerFactory, ILogger
{
    public List<string> Keys { get; } = [];

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (eventId.Name == "UnknownKey" && state is IEnumerable<KeyValuePair<string, object?>> values)
        {
            Keys.Add((string)values.First(value => value.Key == "Key").Value!);
        }
        else
        {
            logger.Log(logLevel, eventId, state, exception, formatter);
        }
    }

    public void Dispose()
    {
    }
}
