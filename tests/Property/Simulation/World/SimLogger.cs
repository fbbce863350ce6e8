using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Property.Simulation.World;

/// <summary>Adds a node's log output to the timeline of a verbose run. A logged error is a violation unless a disk
/// fault explains it.</summary>
internal sealed class SimLogger(SimWorld world, SimMachine machine, string category) : ILogger
{
    private readonly string _name = $"node {machine.Id}";
    private readonly string _category = category[(category.LastIndexOf('.') + 1)..];

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) =>
        logLevel >= (world.Logged is null ? LogLevel.Error : LogLevel.Information)
        || (world.IsVerbose && logLevel >= LogLevel.Debug);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (machine.IsRunning && logLevel >= LogLevel.Information)
        {
            world.Logged?.Invoke(logLevel, $"{_name}: {formatter(state, exception)}");
        }

        bool isViolation = logLevel >= LogLevel.Error && machine.Disk is { HasFailed: false, IsDamaged: false };
        if (!machine.IsRunning || !IsEnabled(logLevel) || (!isViolation && !world.IsVerbose))
        {
            return;
        }

        string text = $"[{_category}] {formatter(state, exception)}{(exception is null ? "" : " " + exception)}";
        world.Say(_name, text);
        if (isViolation && !world.IsExplained(text))
        {
            world.Violations.Add("no code fails", $"{_name}: {text}");
        }
    }
}
