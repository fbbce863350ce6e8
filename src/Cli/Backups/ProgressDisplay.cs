using System.Diagnostics;
using KRaftSharp.Cli.Output;
using KRaftSharp.Server.Backup.Running;
using KRaftSharp.Server.Operations;

namespace KRaftSharp.Cli.Backups;

/// <summary>The progress of a backup command, with its rate and the time left: a bar on a terminal, and otherwise a
/// line now and then. Thread-safe.</summary>
internal sealed class ProgressDisplay(ToolContext context) : IDisposable
{
    private static readonly TimeSpan BarPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LinePause = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private ProgressLine? _bar;
    private long _startedAt;

    public Progress Progress { get; } = new();

    /// <summary>The time and the rate of the last step, for a summary.</summary>
    public string Speed(long bytes)
    {
        TimeSpan elapsed = Stopwatch.GetElapsedTime(_startedAt);
        return $"in {Quantities.Duration(elapsed)} ({Amounts.Bytes(bytes / elapsed.TotalSeconds)}/s)";
    }

    /// <summary>Shows the progress while a step runs.</summary>
    public async Task<T> DuringAsync<T>(Func<Task<T>> step)
    {
        Progress.Start(0);
        (_bar, _startedAt) = (new ProgressLine(context.Configuration), Stopwatch.GetTimestamp());
        TimeSpan pause = context.Configuration.IsErrorTerminal ? BarPause : LinePause;
        try
        {
            await using Timer timer = new(_ => Show(), null, pause, pause);
            return await step();
        }
        finally
        {
            Dispose();
        }
    }

    public void Warn(string message)
    {
        lock (_lock)
        {
            _bar?.Dispose();
            context.Warn(message);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _bar?.Dispose();
            _bar = null;
        }
    }

    private void Show()
    {
        TimeSpan elapsed = Stopwatch.GetElapsedTime(_startedAt);
        string words = $"{Amounts.Bytes(Progress.Bytes)}, {Amounts.Bytes(Progress.Bytes / elapsed.TotalSeconds)}/s";
        lock (_lock)
        {
            if (context.Configuration.IsErrorTerminal)
            {
                _bar?.Update(Progress.Done, Progress.Total, words);
            }
            else if (_bar is not null && Progress.Total > 0)
            {
                string line = ProgressLine.Line(Progress.Done, Progress.Total, words, elapsed);
                context.Warn(line.TrimStart('█', '░', ' '));
            }
        }
    }
}
