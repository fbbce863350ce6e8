namespace KRaftSharp.Client.Consumer.Groups;

/// <summary>The phase of a member of a classic group, as <see cref="ClassicMemberStateMachine"/> goes through a
/// rebalance.</summary>
internal enum ClassicPhase
{
    /// <summary>Not a member. Joins at the next poll if there is a subscription.</summary>
    Outside,

    /// <summary>Waits for the application to revoke partitions before the rejoin.</summary>
    Preparing,

    Joining,

    /// <summary>Computes the assignment as the group leader.</summary>
    Assigning,

    Syncing,

    /// <summary>A member of a generation. The application may not have received the assignment yet.</summary>
    Stable,
}
