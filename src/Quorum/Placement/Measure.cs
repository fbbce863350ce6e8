namespace KRaftSharp.Quorum.Placement;

/// <summary>One of the three loads that a plan evens out. Only brokers that can get replicas count.</summary>
public sealed class Measure
{
    private readonly Func<BrokerLoad, double> _amountOf;

    private Measure(string name, Func<BrokerLoad, double> amountOf) => (Name, _amountOf) = (name, amountOf);

    public static Measure Bytes { get; } = new("bytes", static load => load.Bytes);

    public static Measure Replicas { get; } = new("replicas", static load => load.Replicas);

    public static Measure Leaders { get; } = new("leaders", static load => load.Leaders);

    public static IReadOnlyList<Measure> All { get; } = [Bytes, Replicas, Leaders];

    public string Name { get; }

    public double Of(BrokerLoad load) => _amountOf(load);

    public double MeanOf(IReadOnlyList<BrokerLoad> loads) =>
        loads.Where(load => load.Broker.IsTarget).Select(_amountOf).DefaultIfEmpty().Average();

    /// <summary>Returns the broker that is farthest from the mean, or null if no broker counts.</summary>
    public BrokerLoad? Farthest(IReadOnlyList<BrokerLoad> loads)
    {
        double mean = MeanOf(loads);
        return loads.Where(load => load.Broker.IsTarget).MaxBy(load => Math.Abs(Of(load) - mean));
    }

    /// <summary>Returns the distance of the farthest broker as a share of the mean; negative if it is below.</summary>
    public double Deviation(IReadOnlyList<BrokerLoad> loads) =>
        MeanOf(loads) is > 0 and double mean ? (Of(Farthest(loads)!) / mean) - 1 : 0;

    public bool IsEven(IReadOnlyList<BrokerLoad> loads)
    {
        Band band = this == Bytes ? Band.OfBytes(MeanOf(loads)) : Band.OfCounts(MeanOf(loads));
        return loads.All(load => !load.Broker.IsTarget || band.Excess(Of(load)) == 0);
    }
}
