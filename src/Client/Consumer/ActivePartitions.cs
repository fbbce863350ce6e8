namespace KRaftSharp.Client.Consumer;

/// <summary>The assigned partitions that a poll must look at. Owned by the polling caller.</summary>
/// <remarks>A consumer may follow 2,000 partitions of which one gets records. The others are quiet: each is in its
/// broker's fetch session at the end of its log, and has nothing buffered. A poll has no work for such a partition, so
/// it leaves this list. It returns when its state changes, as after a response or a seek. All partitions return when
/// the metadata or the assignment changes, or when a quiet one is paused.</remarks>
internal sealed class ActivePartitions
{
    private readonly List<AssignedPartitionState> _states = [];

    public IReadOnlyList<AssignedPartitionState> States => _states;

    public void Add(AssignedPartitionState state)
    {
        if (state.IsQuiet)
        {
            state.IsQuiet = false;
            _states.Add(state);
        }
    }

    public void ReplaceWith(AssignedPartitionState[] states)
    {
        _states.Clear();
        _states.AddRange(states);
        _states.ForEach(static state => state.IsQuiet = false);
    }

    public void RemoveQuiet() => _states.RemoveAll(static state => state.IsQuiet);
}
