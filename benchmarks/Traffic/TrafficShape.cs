namespace KRaftSharp.Benchmarks.Traffic;

/// <summary>One load of Traffic.java.</summary>
/// <param name="Batches">The batches that the producer sends together.</param>
/// <param name="Records">The records in all of them.</param>
internal sealed record TrafficShape(string Name, string Codec, int Partitions, int Batches, int Records)
{
    public const int Groups = 2;

    public static IReadOnlyList<TrafficShape> All { get; } =
    [
        new("zstd, 100 records a batch", "zstd", 6, 6, 600),
        new("lz4, 100 records a batch", "lz4", 6, 6, 600),
        new("lz4, 200 partitions, one or two records a batch", "lz4", 200, 30, 45),
    ];

    public string Topic => $"{Codec}-{Partitions}";
}
