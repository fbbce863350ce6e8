namespace KRaftSharp.Benchmarks.Tiered;

/// <summary>The megabytes each second of a plain download and of a consumer, with a delay for each request.</summary>
internal sealed record ColdRead(int DelayMs, double Download, double Consumer)
{
    public double Share => Consumer / Download;
}
