using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Docs;

/// <summary>The cluster that the first commands of docs/operate/tiered-storage.md make. Only its ports are changed.
/// </summary>
public sealed class TieredGuideNodes : LocalNodes
{
    /// <summary>The lines of the block. A command begins with a dollar sign.</summary>
    public static string[] Lines { get; } = [.. GuideShell.Page("docs/operate/tiered-storage.md").Lines("console")];

    /// <summary>The output of the commands.</summary>
    public string Output { get; private set; } = "";

    /// <summary>Runs commands of the page in the cluster's folder.</summary>
    public Task<string> RunAsync(params IEnumerable<string> lines) => new GuideShell(this).RunAsync($$"""
        export KRAFTSHARP_PORT_BASE={{PortBase}} KRAFTSHARP_CONTROLLER_PORT_BASE={{PortBase + 1}}
        export KRAFTSHARP_PORT_STEP={{PortStep}} KRAFTSHARP_START_TIMEOUT=300
        kraftsharp() { dotnet '{{BuiltTool.Assembly}}' "$@"; }
        cd "$KRAFTSHARP_DATA"
        {{string.Join('\n', lines.Where(line => line.StartsWith('$')).Select(line => line[2..]))}}
        """);

    protected override async Task UpAsync() => Output = await RunAsync(Lines);

    protected override Task DownAsync() => RunAsync("$ kraftsharp dev down");
}
