using System.Globalization;

namespace KRaftSharp.Tests.Interop.Cluster;

/// <summary>The ports and the folder for a test that runs <c>kraftsharp dev</c> itself.</summary>
public sealed class DevNodes : LocalNodes
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(8);

    /// <summary>The command line of <c>dev up</c> without the tool and the folder.</summary>
    public string[] Up =>
    [
        "up", "--port-base", $"{PortBase}", "--port-step", $"{PortStep}", "--timeout", "300",
    ];

    /// <summary>Returns the standard output, and so also waits until no process has that pipe any more.</summary>
    public Task<string> DevAsync(params string[] arguments) => InShellAsync("exec \"$@\"", arguments);

    /// <summary>Runs a script in which <c>"$@"</c> is the command.</summary>
    public Task<string> InShellAsync(string script, params string[] arguments) => Shell.RunAsync(
        "bash", ["-c", script, "bash", "dotnet", BuiltTool.Assembly, "dev", .. arguments, "--data", PathOf()],
        timeout: Limit).WaitAsync(Limit);

    public int PidOf(int node) => int.Parse(File.ReadAllText(PathOf($"{node}.pid")), CultureInfo.InvariantCulture);

    protected override Task UpAsync() => Task.CompletedTask;

    protected override Task DownAsync() => DevAsync("down");
}
