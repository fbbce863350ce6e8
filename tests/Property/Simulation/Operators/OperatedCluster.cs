using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Quorum;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Operators;

/// <summary>Nodes under a supervisor that starts each voter of the chart again, and an operator's actions on them.
/// </summary>
internal sealed class OperatedCluster
{
    private const int SuperviseMs = 1000;
    private const int SettleMs = 15_000;

    private readonly SimWorld _world;
    private readonly Prng _random;
    private readonly long[] _downUntilMs;

    public OperatedCluster(SimWorld world, Chart chart)
    {
        (_world, Chart, _random) = (world, chart, world.Rng.Fork());
        Nodes = [.. Enumerable.Range(0, world.Scenario.NodeCount).Select(id => new OperatedNode(world, id, chart))];
        _downUntilMs = new long[Nodes.Length];
        Supervise();
        Work();
    }

    public Chart Chart { get; }

    public OperatedNode[] Nodes { get; }

    public string State => string.Join("; ", Nodes.Select(node => node.State));

    /// <summary>Ends a node. It starts with the chart of that time, if it is a voter there.</summary>
    public void Restart(OperatedNode node, int downMs)
    {
        node.KillProcess();
        _downUntilMs[node.Id] = _world.Scheduler.NowMs + downMs;
        _world.After(downMs, () => StartIfDue(node));
    }

    public void Wait(int ms) => _world.RunUntil(_world.Scheduler.NowMs + ms);

    /// <summary>Waits until all voters serve and have new records. Returns false if they do not in time.</summary>
    public bool Settle()
    {
        int before = Nodes.Max(node => node.Data.Count);
        long fromMs = _downUntilMs.Max();
        bool IsWell() => _world.Scheduler.NowMs > fromMs && Chart.Voters.All(
            id => Nodes[id].Serves && Nodes[id].Data.Count > before + 3 && VoterDiskFaults.IsWhole(Nodes[id]));
        _world.RunUntil(Math.Max(fromMs, _world.Scheduler.NowMs) + SettleMs, IsWell);
        return IsWell();
    }

    /// <summary>Follows the remedy that the nodes name: all but one leave their history.</summary>
    public void Keep(OperatedNode keeper)
    {
        foreach (OperatedNode node in Nodes)
        {
            Restart(node, _random.Below(4000));
            if (node != keeper)
            {
                node.LeaveHistory();
            }
        }
    }

    private void StartIfDue(OperatedNode node)
    {
        if (Chart.Voters.Contains(node.Id) && _world.Scheduler.NowMs >= _downUntilMs[node.Id])
        {
            node.Start();
        }
    }

    private void Supervise()
    {
        Array.ForEach(Nodes, StartIfDue);
        _world.After(SuperviseMs, Supervise);
    }

    private void Work()
    {
        foreach (OperatedNode node in Nodes.Where(node => node.IsRunning))
        {
            bool writesSnapshot = _random.Below(20) == 0;
            _world.Scheduler.Schedule(node.Context!, TimeSpan.Zero, () => node.Work(writesSnapshot));
        }

        _world.After(_random.Between(20, 200), Work);
    }
}
