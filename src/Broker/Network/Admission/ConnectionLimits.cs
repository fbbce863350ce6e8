using KRaftSharp.Quorum.Quotas;

namespace KRaftSharp.Broker.Network.Admission;

/// <summary>Limits on the number and creation rate of connections. All can change while the node runs.</summary>
internal sealed record ConnectionLimits
{
    /// <summary>max.connections, across all listeners.</summary>
    public int MaxConnections { get; init; } = int.MaxValue;

    /// <summary>listener.name.NAME.max.connections</summary>
    public IReadOnlyDictionary<string, int> MaxByListener { get; init; } = new Dictionary<string, int>();

    /// <summary>max.connections.per.ip. Excess connections are closed immediately.</summary>
    public int MaxPerAddress { get; init; } = int.MaxValue;

    /// <summary>max.connections.per.ip.overrides, by address.</summary>
    public IReadOnlyDictionary<string, int> MaxByAddress { get; init; } = new Dictionary<string, int>();

    /// <summary>max.connection.creation.rate, per second, across all listeners except the inter-broker
    /// listener.</summary>
    public int CreationRate { get; init; } = int.MaxValue;

    /// <summary>listener.name.NAME.max.connection.creation.rate</summary>
    public IReadOnlyDictionary<string, int> CreationRates { get; init; } = new Dictionary<string, int>();

    /// <summary>The connection_creation_rate quotas by IP address (KIP-612).</summary>
    public QuotaTable AddressRates { get; init; } = QuotaTable.Empty;
}
