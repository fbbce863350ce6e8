namespace KRaftSharp.Client;

/// <summary>The identity of a group member. The coordinator uses it to reject stale commits (KIP-447).</summary>
/// <param name="GroupId"><c>group.id</c>.</param>
/// <param name="GenerationId">The member's generation or epoch; -1 disables the check.</param>
/// <param name="MemberId">The member id; empty if the generation is -1.</param>
/// <param name="GroupInstanceId"><c>group.instance.id</c> of a static member.</param>
public sealed record ConsumerGroupMetadata(
    string GroupId, int GenerationId = -1, string MemberId = "", string? GroupInstanceId = null)
{
    /// <summary>The work that the member's consumer must do before a transaction commits the given partitions.
    /// </summary>
    internal Func<IEnumerable<TopicPartition>, CancellationToken, ValueTask>? BeforeCommit { get; init; }

    /// <summary>Compares the four parts of the identity.</summary>
    public bool Equals(ConsumerGroupMetadata? other) => other is not null && Parts == other.Parts;

    public override int GetHashCode() => Parts.GetHashCode();

    private (string, int, string, string?) Parts => (GroupId, GenerationId, MemberId, GroupInstanceId);
}
