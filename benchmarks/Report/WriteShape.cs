namespace KRaftSharp.Benchmarks.Report;

/// <summary>A load of records of 1,000 bytes, with five requests in flight on each connection.</summary>
/// <param name="Connections">The connections to each leader.</param>
internal sealed record WriteShape(int BatchBytes, int Connections, int Partitions)
{
    public string[] Options =>
    [
        "--record", "1000", "--batch", $"{BatchBytes}", "--connections", $"{Connections}",
        "--partitions", $"{Partitions}",
    ];
}
