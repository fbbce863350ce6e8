using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>Compiles and runs benchmarks/Least/replicated.c, with flushes.</summary>
/// <param name="data">A directory on the disk of the nodes.</param>
internal sealed class ReplicatedFloor(string root, string data)
{
    public const int Nodes = 3;

    private const int InFlight = 5;

    public Task<JsonObject> WriteAsync(WriteShape shape, int megabytes) => new CProgram(
            Path.Combine(root, "benchmarks/Least/replicated.c"),
            Path.Combine(data, $"replicated-{shape.Connections}-{shape.Partitions}"),
            $"-DIN_FLIGHT={InFlight * shape.Connections}", $"-DPARTITIONS={shape.Partitions / Nodes}")
        .RunAsync([Path.Combine(data, "pages"), $"{shape.BatchBytes}", $"{megabytes}", "fsync"]);
}
