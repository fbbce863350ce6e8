using System.Diagnostics;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>The folder and the ports of the applications, and the page that they follow.</summary>
internal sealed class Workbench : LocalNodes
{
    private readonly string[] _steps =
        MarkdownPage.Read(Repository.Root, "docs/recover/migration-from-kafka.md").Blocks("sh");
    private int _takenPorts;

    public static TimeSpan Limit { get; } = TimeSpan.FromMinutes(6);

    /// <summary>Waits for work of a JVM. It asks rarely, because each look reads whole topics.</summary>
    /// <param name="findObstacle">Returns null when the wait is over.</param>
    public static async Task UntilAsync(Func<Task<string?>> findObstacle)
    {
        Stopwatch waited = Stopwatch.StartNew();
        while (await findObstacle() is { } obstacle)
        {
            Assert.True(waited.Elapsed < Limit, $"after {Limit.TotalMinutes} minutes: {obstacle}");
            await Task.Delay(TimeSpan.FromSeconds(2));
        }
    }

    public int TakePort() => PortBase + Interlocked.Increment(ref _takenPorts);

    /// <summary>Runs the one block of the page that has these words. Returns both its outputs.</summary>
    public Task<string> FollowAsync(string words, params (string Name, string Value)[] variables) => Shell.RunAsync(
        "bash",
        [
            "-euo", "pipefail", "-c",
            """exec 2>&1; export no_proxy='*'; kraftsharp() { dotnet "$0" "$@" --timeout-ms 120000; };"""
                + _steps.Single(step => step.Contains(words, StringComparison.Ordinal)),
            BuiltTool.Assembly,
        ],
        timeout: Limit, environment: variables.ToDictionary());

    protected override Task UpAsync() => Task.CompletedTask;

    protected override Task DownAsync() => Task.CompletedTask;
}
