using System.Diagnostics;
using KRaftSharp.Backup.Running;
using KRaftSharp.Cli.Output;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Backups;

/// <summary>The progress of a backup command, with its rate and the time left: a bar on a terminal, and otherwise a
/// line now and then. Thread-safe.</summary>
internal sealed class ProgressDisplay(ToolContext context) : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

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
        _bar = new ProgressLine(context.Configuration) { PrintLine = context.Warn };
        _startedAt = Stopwatch.GetTimestamp();
        try
        {
            await using Timer timer = new(_ => Show(), null, Pause, Pause);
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
            if (Progress.Total > 0)
            {
                _bar?.Update(Progress.Done, Progress.Total, words);
            }
        }
    }
}
