using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Mirrors;

/// <summary>Runs a command of the CLI that must end with a given exit code, however slow the machine is.</summary>
internal static class CheckedTool
{
    /// <summary>Returns all that the command has printed.</summary>
    public static async Task<string> RunAsync(KafkaTestCluster cluster, string line, int code = 0)
    {
        ToolRun run =
            await ToolCluster.RunAsync($"{line} --timeout-ms 60000".Split(' '), cluster.BootstrapServers, "", null);
        Assert.True(run.Code == code, $"{line}: {run.Output}{run.Error}");
        return run.Output + run.Error;
    }
}
