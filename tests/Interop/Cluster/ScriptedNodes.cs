namespace KRaftSharp.Tests.Interop.Cluster;

/// <summary>Three nodes of scripts/cluster.sh, for tests that use that script as a user does.</summary>
public sealed class ScriptedNodes : LocalNodes
{
    protected override async Task UpAsync()
    {
        await File.WriteAllTextAsync(PathOf("settings"), Configs);
        await ScriptAsync(
            "up", "--fresh", "--port-base", $"{PortBase}", "--controller-port-base", $"{PortBase + 1}",
            "--port-step", $"{PortStep}", "--nodes", $"{NodeCount}", "--config", PathOf("settings"));
    }

    protected override Task DownAsync() => ScriptAsync("down");

    private Task<string> ScriptAsync(params string[] arguments) => Shell.RunAsync(
        Repository.PathOf("scripts", "cluster.sh"), [.. arguments, "--data", PathOf()],
        timeout: TimeSpan.FromMinutes(8));
}
