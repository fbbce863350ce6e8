using System.Diagnostics;
using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>Compiles and runs benchmarks/Least/replicated.c, with flushes.</summary>
/// <param name="data">A directory on the disk of the nodes.</param>
internal sealed class ReplicatedFloor(string root, string data)
{
    private const int Nodes = 3;
    private const int InFlight = 5;

    public Task<JsonObject> WriteAsync(WriteShape shape, int megabytes) => RunAsync(shape, $"{megabytes}", "fsync");

    public Task<JsonObject> SendAsync(int rate, int seconds) =>
        RunAsync(new WriteShape(1100, 1, 6), $"{rate * seconds * 1100}e-6", $"{rate}", "fsync");

    private static async Task<string> OutputOfAsync(string program, string[] arguments)
    {
        using Process process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? output : throw new IOException($"{program} exited with {process.ExitCode}");
    }

    private async Task<JsonObject> RunAsync(WriteShape shape, params string[] arguments)
    {
        string program = Path.Combine(data, $"replicated-{shape.Connections}-{shape.Partitions}");
        if (!File.Exists(program))
        {
            await OutputOfAsync(
                "cc",
                [
                    "-O2", "-march=native", $"-DIN_FLIGHT={InFlight * shape.Connections}",
                    $"-DPARTITIONS={shape.Partitions / Nodes}", Path.Combine(root, "benchmarks/Least/replicated.c"),
                    "-o", program,
                ]);
        }

        string output =
            await OutputOfAsync(program, [Path.Combine(data, "pages"), $"{shape.BatchBytes}", .. arguments]);
        return JsonNode.Parse(output)!.AsObject();
    }
}
