namespace KRaftSharp.Benchmarks.Report;

/// <summary>The MB/s of a way to copy records, and of a plain tool that moves the same bytes.</summary>
/// <param name="Row">The first cell of its row in the report, which names both.</param>
internal sealed record CopyRate(string Row, Figure Ours, Figure Plain);
