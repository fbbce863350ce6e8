using KRaftSharp.Broker.Events;

namespace KRaftSharp.Broker.Groups.Core;

/// <summary>The reason for a rebalance, which its event shows to the operator.</summary>
/// <param name="Code">One of <see cref="GroupCauses"/>.</param>
/// <param name="Text">A clause such as "billing-1 changed its subscription".</param>
/// <param name="Author">The client that caused the rebalance, or null if none did.</param>
internal sealed record RebalanceCause(string Code, string Text, Actor? Author = null)
{
    /// <summary>The cause when no member has changed, as after a failed write of the assignment.</summary>
    public static RebalanceCause Coordinator { get; } =
        new(GroupCauses.Coordinator, "the coordinator could not keep the assignment");
}
