using System.Diagnostics;
using System.Globalization;

namespace KRaftSharp.Cli.Output;

/// <summary>A progress bar on standard error. It is drawn only on a terminal.</summary>
internal sealed class ProgressLine(ToolConfiguration configuration) : IDisposable
{
    private const int BarCells = 24;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LinePause = TimeSpan.FromSeconds(5);

    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private long _drawnAt;
    private bool _isDrawn;

    /// <summary>Prints the words and the time left now and then, where no terminal can redraw a bar.</summary>
    public Action<string>? PrintLine { get; init; }

    /// <summary>True if an update would be shown now.</summary>
    public bool IsDue => configuration.IsErrorTerminal
        ? _drawnAt == 0 || Stopwatch.GetElapsedTime(_drawnAt) >= Pause
        : PrintLine is not null && Stopwatch.GetElapsedTime(Math.Max(_startedAt, _drawnAt)) >= LinePause;

    /// <param name="done">The completed part of <paramref name="total"/>.</param>
    /// <param name="total">The total amount. Zero or less means unknown and hides the bar.</param>
    /// <param name="words">The text beside the bar.</param>
    public void Update(double done, double total, string words)
    {
        if (!IsDue)
        {
            return;
        }

        _drawnAt = Stopwatch.GetTimestamp();
        TimeSpan elapsed = Stopwatch.GetElapsedTime(_startedAt);
        if (!configuration.IsErrorTerminal)
        {
            PrintLine!(words + TimeLeft(done, total, elapsed));
            return;
        }

        _isDrawn = true;
        configuration.Error.Write($"\r\e[K{Fit(Line(done, total, words, elapsed))}");
        configuration.Error.Flush();
    }

    public void Dispose()
    {
        if (_isDrawn)
        {
            configuration.Error.Write("\r\e[K");
            _isDrawn = false;
        }
    }

    /// <summary>Makes room for a message while another thread may have drawn a bar.</summary>
    public static void Erase(ToolConfiguration configuration) =>
        configuration.Error.Write(configuration.IsErrorTerminal ? "\r\e[K" : "");

    internal static string Line(double done, double total, string words, TimeSpan elapsed)
    {
        if (total <= 0)
        {
            return words;
        }

        double part = Math.Clamp(done / total, 0, 1);
        return $"{Bar(part)}  {words}{TimeLeft(done, total, elapsed)}";
    }

    /// <param name="part">From 0 to 1.</param>
    public static string Bar(double part)
    {
        int full = (int)(part * BarCells);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{new string('█', full)}{new string('░', BarCells - full)} {part * 100,3:0}%");
    }

    /// <summary>Returns the end of a line with the time left, or nothing while it is unknown.</summary>
    private static string TimeLeft(double done, double total, TimeSpan elapsed) =>
        done / total is > 0.01 and < 1 and var part ? $"  {Quantities.Duration(elapsed / part * (1 - part))} left" : "";

    // A line that wraps could not be redrawn.
    private string Fit(string line) => TextWidth.Start(line, configuration.Width - 1);
}
