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

    private Task<JsonObject> RunAsync(WriteShape shape, params string[] arguments) => new CProgram(
            Path.Combine(root, "benchmarks/Least/replicated.c"),
            Path.Combine(data, $"replicated-{shape.Connections}-{shape.Partitions}"),
            $"-DIN_FLIGHT={InFlight * shape.Connections}", $"-DPARTITIONS={shape.Partitions / Nodes}")
        .RunAsync([Path.Combine(data, "pages"), $"{shape.BatchBytes}", .. arguments]);
}
