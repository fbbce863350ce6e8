using KRaftSharp.Tests;
using KRaftSharp.Tests.Running;
using KRaftSharp.Tests.Unit.Log;
using Xunit.Runner.Common;
using Xunit.Runner.InProc.SystemConsole;

// The runner looks for reporters in the program's assembly, not in that of the tests.
[assembly: RegisterRunnerReporter(typeof(LineReporter))]

namespace KRaftSharp.Platforms;

/// <summary>Runs the unit tests of the log, storage, checksums and system calls in this process.</summary>
/// <remarks><c>dotnet test</c> would need an SDK for the emulated platform.</remarks>
internal static class UnitTests
{
    public static async Task<string> RunAsync()
    {
        AppContext.SetSwitch(Require.WithoutKeysSwitch, true);
        using ConsoleRunner runner = new(
            [
                "-reporter", "lines", "-noColor",
                "-class", "KRaftSharp.Tests.Unit.Log.*", "-class", "KRaftSharp.Tests.Unit.Platforms.*",
                "-class", "KRaftSharp.Tests.Unit.Protocol.Crc32CTests",
            ],
            typeof(LogManagerTests).Assembly);
        using Echo output = new();
        int code = await runner.EntryPoint(TextReader.Null, output);
        Assert.True(code == 0 && !output.LastLine.StartsWith("0 passed", StringComparison.Ordinal), output.LastLine);
        return output.LastLine;
    }

    private sealed class Echo : StringWriter
    {
        public string LastLine { get; private set; } = "";

        public override void WriteLine(string? value)
        {
            LastLine = value ?? "";
            if (LastLine.Split('\t')[0] is "skipped" or "failed" or "detail")
            {
                Progress.Say(LastLine);
            }
        }
    }
}
