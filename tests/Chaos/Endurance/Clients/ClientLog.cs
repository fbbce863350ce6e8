using Microsoft.Extensions.Logging;

namespace KRaftSharp.Chaos.Endurance.Clients;

/// <summary>The file with the warnings of our client and of librdkafka.</summary>
internal sealed class ClientLog(string path) : ILoggerFactory, ILogger
{
    private readonly Lock _gate = new();

    public void Write(string client, string line)
    {
        lock (_gate)
        {
            File.AppendAllLines(path, [$"{DateTime.UtcNow:O} {client}: {line}"]);
        }
    }

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) => Write("kraftsharp", formatter(state, exception));

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}
