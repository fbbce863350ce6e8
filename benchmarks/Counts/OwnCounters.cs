using KRaftSharp.Benchmarks.Load;

namespace KRaftSharp.Benchmarks.Counts;

/// <summary>Reads the counts that a node has without a tool: its wake-ups, and the bytes that it allocates.</summary>
/// <param name="admin">The address of the node's admin endpoint.</param>
internal sealed class OwnCounters(string admin) : ICounter
{
    private AllocationMeter? _allocations;

    public string[] Command => [];

    public async Task<List<Count>> ReadAsync(NodeThreads node)
    {
        List<Count> wakeUps = node.ReadWakeUps();
        long bytes = _allocations is null ? 0 : await _allocations.BytesAsync();
        _allocations = await AllocationMeter.StartAsync([admin]);
        node.ReadWakeUps(); // drops the wake-ups of these requests for metrics
        return [.. wakeUps, new Count(Count.Allocated, "", bytes)];
    }
}
