using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Client.Consumer;

/// <summary>The fetch state of one broker: its session, and the plan for its next request.</summary>
internal sealed class FetchNode
{
    private bool _wantsBacklog;

    public ConsumerFetchSession Session { get; } = new();

    public FetchWindow Window { get; } = new();

    /// <summary>True while a Fetch is in flight.</summary>
    public bool IsBusy { get; set; }

    /// <summary>The time at which partitions without a backlog are asked again, even if no other needs a fetch.
    /// </summary>
    public long CheckAtMs { get; set; } = long.MinValue;

    public bool HasBacklog { get; private set; }

    /// <summary>True if the next request leaves out a partition because its buffer is full. The broker must then
    /// respond without waiting for records, because that partition's next fetch would wait behind this
    /// request.</summary>
    public bool HasFullPartition { get; private set; }

    public void Plan(AssignedPartitionState state, bool mayRefill)
    {
        HasBacklog |= state.HasBacklog;
        HasFullPartition |= !mayRefill;
        _wantsBacklog |= mayRefill && state.HasBacklog;
    }

    public bool IsDue(long nowMs) =>
        !IsBusy && !Session.IsEmpty && (!HasFullPartition || nowMs >= CheckAtMs || _wantsBacklog);

    public void ClearPlan() => (HasBacklog, HasFullPartition, _wantsBacklog) = (false, false, false);
}
