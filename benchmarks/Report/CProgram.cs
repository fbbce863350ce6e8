using System.Diagnostics;
using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>One of the lower bounds in benchmarks/Least.</summary>
/// <param name="program">The place of the compiled program.</param>
internal sealed class CProgram(string source, string program, params string[] definitions)
{
    /// <summary>Compiles the program at its first run, and returns the figures that it prints.</summary>
    public async Task<JsonObject> RunAsync(params string[] arguments)
    {
        if (!File.Exists(program))
        {
            await OutputOfAsync("cc", ["-O2", "-march=native", .. definitions, source, "-o", program]);
        }

        return JsonNode.Parse(await OutputOfAsync(program, arguments))!.AsObject();
    }

    private static async Task<string> OutputOfAsync(string program, string[] arguments)
    {
        using Process process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? output : throw new IOException($"{program} exited with {process.ExitCode}");
    }
}
