using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Groups.Offsets;

/// <summary>The parameters of an offset fetch for one group.</summary>
/// <param name="Partitions">Null selects all partitions. A known topic id excludes offsets of an earlier topic with the
/// same name.</param>
/// <param name="RequireStable">True to return an error for offsets that an open transaction may change
/// (KIP-447).</param>
internal sealed record OffsetQuery(
    string GroupId, string? MemberId, int MemberEpoch,
    IReadOnlyList<(TopicPartition Partition, Uuid TopicId)>? Partitions, bool RequireStable)
{
    /// <summary>True if a query for all partitions selects only the topics whose offsets were all copied by a mirror.
    /// Those are the offsets that the mirror may still change.</summary>
    public bool CopiesOnly { get; init; }
}
