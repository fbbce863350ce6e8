using System.Diagnostics;
using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Load;

/// <summary>A process of the load generator that runs one load after another, and so compiles its code only once.
/// </summary>
/// <remarks>Without tiers, no recompilation competes with the nodes. But a new process would compile the client's
/// handling of a failure in the middle of each run, while all its records wait.</remarks>
/// <param name="assembly">The path of a copy of this program.</param>
internal sealed class LoadProcess(string assembly) : IDisposable
{
    private readonly Process _process = Process.Start(new ProcessStartInfo("dotnet", [assembly, "loads"])
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        Environment = { ["DOTNET_TieredCompilation"] = "0" },
    })!;

    /// <summary>Runs a load for each line of the standard input, until one fails.</summary>
    public static async Task<int> ServeAsync()
    {
        int code = 0;
        while (code == 0 && Console.ReadLine() is { } line)
        {
            code = await LoadCommand.RunAsync(line.Split(' '));
        }

        return code;
    }

    public async Task<JsonObject> MeasureAsync(string[] arguments)
    {
        await _process.StandardInput.WriteLineAsync(string.Join(' ', arguments));
        return JsonNode.Parse(await _process.StandardOutput.ReadLineAsync()
            ?? throw new IOException("the load generator has ended"))!.AsObject();
    }

    public void Dispose()
    {
        _process.StandardInput.Close();
        _process.Dispose();
    }
}
