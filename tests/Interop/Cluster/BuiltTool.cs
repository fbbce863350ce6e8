namespace KRaftSharp.Tests.Interop.Cluster;

/// <summary>The project's own tool, as a process.</summary>
internal static class BuiltTool
{
    /// <summary>The precompiled copy that scripts/test.sh names, or the build that belongs to these tests.</summary>
    public static string Assembly { get; } = Environment.GetEnvironmentVariable("KRAFTSHARP_TEST_TOOL")
        ?? Repository.BuildOf("src/Cli", "kraftsharp.dll");

    public static Task<string> RunAsync(string bootstrap, string[] arguments, string? input = null) => Shell.RunAsync(
        "dotnet", [Assembly, .. arguments], input, TimeSpan.FromMinutes(5),
        new Dictionary<string, string> { ["KRAFTSHARP_BOOTSTRAP"] = bootstrap });

    /// <summary>Writes lines of a key, a tab and a value.</summary>
    public static Task ProduceAsync(string bootstrap, string topic, IEnumerable<string> lines) => RunAsync(
        bootstrap, ["produce", topic, "--key-separator", "\\t"], string.Concat(lines.Select(line => line + "\n")));
}
