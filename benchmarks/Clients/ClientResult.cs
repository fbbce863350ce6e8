namespace KRaftSharp.Benchmarks.Clients;

/// <summary>The runs of one client on one workload, each as the numbers that its worker printed.</summary>
internal sealed record ClientResult(string Client, double[][] Runs)
{
    public double RecordsPerSecond => Median(0);

    public double P50Ms => Median(2) / 1000;

    public double P99Ms => Median(3) / 1000;

    public Figure ThousandsPerSecond => Figure.Of(Runs.Select(run => run[0] / 1000));

    public Figure CpuMicroseconds => Figure.Of(Runs.Select(run => run[1]));

    private double Median(int column) => Runs.Select(run => run[column]).Median();
}
