namespace KRaftSharp.Broker.Groups.Core;

/// <summary>The sender of an offset commit.</summary>
/// <param name="Epoch">The generation or member epoch; negative outside of group management.</param>
/// <param name="IsReset">True if the sender is known to be an admin client.</param>
internal readonly record struct CommitOrigin(
    string MemberId, string? InstanceId, int Epoch, bool IsTransactional, short Version, bool IsReset = false)
{
    /// <summary>True if a mirror sends the commit, to copy offsets that it has read in its source cluster.</summary>
    public bool IsCopy { get; init; }

    /// <summary>If set, the coordinator fills this dictionary with the offsets that the commit replaces.</summary>
    public Dictionary<(string Topic, int Partition), long>? OldOffsets { get; init; }
}
