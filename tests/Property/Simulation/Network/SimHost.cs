using KRaftSharp.Tests.Property.Simulation.Clock;

namespace KRaftSharp.Tests.Property.Simulation.Network;

/// <summary>A machine on the network, and the process that runs on it just now.</summary>
internal sealed class SimHost(int id)
{
    public int Id => id;

    /// <summary>The context of the running process, or null.</summary>
    public SimContext? Life { get; set; }

    public Dictionary<int, ISimListener> Listeners { get; } = [];

    /// <summary>The open connections of this host, in creation order.</summary>
    public List<SimConnection> Connections { get; } = [];

    /// <summary>True from a power loss until the network has dropped the process.</summary>
    public bool IsLosingPower { get; set; }

    public bool IsUp => Life is { IsAlive: true, IsFrozen: false };
}
