using KRaftSharp.Chaos.Cluster;

namespace KRaftSharp.Chaos.Endurance;

/// <summary>Injects the faults in turn. A restart would hide a leak, so after the opening, node 1 is only paused until
/// the last fault of the run.</summary>
internal sealed class Rota(ChaosCluster cluster, Random random, Action<string> say)
{
    private const string Kill = "kill";
    private const string Pause = "pause";
    private const string PowerCut = "power cut";

    private static readonly (string Kind, int[] Nodes)[] Opening =
        [(PowerCut, [1, 2, 3]), (Kill, [1]), (Kill, [1, 2, 3]), (PowerCut, [1])];

    private static readonly (string Kind, int[] Nodes)[] Middle =
    [
        (Kill, [2]), (PowerCut, [3]), (Pause, [1]), (PowerCut, [2, 3]), (Kill, [3]), (Pause, [2]), (PowerCut, [2]),
        (Pause, [3]),
    ];

    /// <summary>The time for which a machine without power is silent, before its connections are reset.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(2);
    private readonly SortedDictionary<string, int> _counts = new(StringComparer.Ordinal);
    private int _openings;
    private int _middles;

    /// <summary>The node that is not restarted between the opening and the last fault.</summary>
    public ChaosNode Survivor => cluster.Nodes[0];

    public string Summary => string.Join(", ", _counts.Select(one => $"{one.Value} × {one.Key}"));

    public Task StrikeOpeningAsync(CancellationToken cancellation) =>
        StrikeAsync(Opening[_openings++ % Opening.Length], cancellation);

    public Task StrikeMiddleAsync(CancellationToken cancellation) =>
        StrikeAsync(Middle[_middles++ % Middle.Length], cancellation);

    public Task StrikeLastAsync(CancellationToken cancellation) => StrikeAsync(Opening[0], cancellation);

    /// <summary>Leaves killed nodes down. The wait for a healthy cluster starts them.</summary>
    private async Task StrikeAsync((string Kind, int[] Nodes) fault, CancellationToken cancellation)
    {
        ChaosNode[] nodes = [.. fault.Nodes.Select(id => cluster.Nodes[id - 1])];
        string name = nodes.Length == cluster.Nodes.Count ? $"{fault.Kind} of all nodes" : fault.Kind;
        _counts[name] = _counts.GetValueOrDefault(name) + 1;
        say($"{fault.Kind} of node {string.Join(", ", fault.Nodes)}");
        if (fault.Kind == Pause)
        {
            Array.ForEach(nodes, node => node.Pause());
            await Task.Delay(random.Next(500, 14_000), cancellation);
            Array.ForEach(nodes, node => node.Continue());
            return;
        }

        if (fault.Kind == PowerCut)
        {
            Array.ForEach(nodes, node => node.Pause());
            await Task.Delay(Silence, cancellation);
        }

        Array.ForEach(nodes, node => node.Kill());
        if (fault.Kind == PowerCut)
        {
            Array.ForEach(nodes, node => node.Disk.CutPower());
        }

        await Task.Delay(random.Next(5_000), cancellation);
    }
}
