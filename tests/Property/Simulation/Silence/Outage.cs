namespace KRaftSharp.Tests.Property.Simulation.Silence;

/// <summary>The kinds of runs of <see cref="OutageSimulation"/>. Consecutive seeds take turns.</summary>
internal enum Outage
{
    /// <summary>One node is cut off from the others: both ways, one way, or on the controller port.</summary>
    OneNodeCut,

    /// <summary>Brokers are cut off from the controllers, or a minority of combined nodes from the rest.</summary>
    GroupsCut,

    /// <summary>A firewall rejects connections to brokers. Then the active controller's connections are reset, or it
    /// is stopped if it is no broker.</summary>
    BrokersRefuse,

    /// <summary>A firewall rejects connections to the active controller for less than Kafka's fetch timeout.</summary>
    ControllerRefuses,

    /// <summary>A machine loses its power, returns, and gets its partitions back.</summary>
    PowerCut,

    /// <summary>A process is killed.</summary>
    Kill,
}
