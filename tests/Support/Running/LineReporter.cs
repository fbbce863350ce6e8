using Xunit.Runner.Common;
using Xunit.Sdk;

namespace KRaftSharp.Tests.Running;

/// <summary>Registers <see cref="ResultLines"/> as the runner's option <c>-reporter lines</c>.</summary>
public sealed class LineReporter : IRunnerReporter
{
    /// <summary>Names a file for the lines. On the standard output, whatever a test prints could pass for one.
    /// </summary>
    private const string FileVariable = "KRAFTSHARP_TEST_RESULTS";

    private static readonly TimeSpan LongestSilence = TimeSpan.FromMinutes(10);

    // A test that hangs would keep the run from ever ending. The script then names the tests that were running.
    private static readonly Timer Watchdog = new(static _ =>
    {
        Console.Error.WriteLine($"no test has begun or ended for {LongestSilence.TotalMinutes} minutes");
        Environment.Exit(1);
    });

    public bool CanBeEnvironmentallyEnabled => false;

    public string Description => "one line for each event, for scripts/test.sh";

    public bool ForceNoLogo => true;

    public bool IsEnvironmentallyEnabled => false;

    public string RunnerSwitch => "lines";

    public ValueTask<IRunnerReporterMessageHandler> CreateMessageHandler(
        IRunnerLogger logger, IMessageSink? diagnosticMessageSink)
    {
        string? path = Environment.GetEnvironmentVariable(FileVariable);
        Environment.SetEnvironmentVariable(FileVariable, null); // a runner that a test starts has results of its own
        return new(new ResultLines(path is null ? logger.LogRaw : line => Append(path, line)));
    }

    private static void Append(string path, string line)
    {
        Watchdog.Change(LongestSilence, Timeout.InfiniteTimeSpan);
        File.AppendAllText(path, line + "\n");
    }
}
