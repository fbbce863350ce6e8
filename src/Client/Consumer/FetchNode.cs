using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Client.Consumer;

/// <summary>The fetch state of one broker: its session, and the plan for its next request.</summary>
internal sealed class FetchNode
{
    public ConsumerFetchSession Session { get; } = new();

    public FetchWindow Window { get; } = new();

    /// <summary>True while a Fetch is in flight.</summary>
    public bool IsBusy { get; set; }

    /// <summary>The time at which partitions without a backlog are asked again, even if no other needs a fetch.
    /// </summary>
    public long CheckAtMs { get; set; } = long.MinValue;

    /// <summary>The partitions of the next request.</summary>
    public List<AssignedPartitionState> Wanted { get; } = [];

    public bool HasBacklog { get; private set; }

    /// <summary>True if the next request leaves out a partition because its buffer is full. The broker must then
    /// respond without waiting for records, because that partition's next fetch would wait behind this
    /// request.</summary>
    public bool HasFullPartition { get; private set; }

    public void Plan(AssignedPartitionState state, bool mayRefill)
    {
        HasBacklog |= state.HasBacklog;
        HasFullPartition |= !mayRefill;
        if (mayRefill)
        {
            Wanted.Add(state);
        }
    }

    public bool IsDue(long nowMs) => !IsBusy && Wanted.Count > 0
        && (!HasFullPartition || nowMs >= CheckAtMs || Wanted.Exists(static one => one.HasBacklog));

    public void ClearPlan()
    {
        Wanted.Clear();
        (HasBacklog, HasFullPartition) = (false, false);
    }
}
