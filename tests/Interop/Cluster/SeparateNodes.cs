namespace KRaftSharp.Tests.Interop.Cluster;

/// <summary>Three broker processes (1 to 3) and three controller processes (101 to 103). Frequent snapshots keep the
/// metadata log short.</summary>
public sealed class SeparateNodes : ThreeNodes
{
    public static IReadOnlyList<int> Controllers { get; } = [101, 102, 103];

    public async Task<int> ActiveControllerAsync()
    {
        string[] lines = (await ToolAsync("quorum", "describe")).Split('\n');
        return int.Parse(lines.Select(line => line.Split('\t'))
            .Single(fields => fields.Length > 2 && fields[1] == "leader")[0]);
    }

    /// <summary>True if a controller is a follower without lag.</summary>
    public async Task<bool> IsInStepAsync(int controller)
    {
        string[] lines = (await ToolAsync("quorum", "describe")).Split('\n');
        return lines.Any(line => line.StartsWith($"{controller}\tfollower\t", StringComparison.Ordinal)
            && line.Split('\t')[3] == "0");
    }

    protected override int ControllerIdOffset => 100;

    protected override string Configs => """
        metadata.log.max.record.bytes.between.snapshots=2000
        internal.metadata.log.segment.bytes=4000
        metadata.max.retention.bytes=8000
        internal.metadata.delete.delay.millis=100

        """;
}
