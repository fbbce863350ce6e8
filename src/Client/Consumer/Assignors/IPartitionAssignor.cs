using System.ComponentModel;

namespace KRaftSharp.Client.Consumer.Assignors;

/// <summary>A strategy to assign the partitions of a classic group (<c>partition.assignment.strategy</c>).</summary>
/// <remarks>An assignor must be deterministic and stateless. See <see cref="PartitionAssignors"/> for the built-in
/// ones.</remarks>
[TypeConverter(typeof(AssignorNames))]
public interface IPartitionAssignor
{
    /// <summary>The protocol name. All members of a group must have one name in common.</summary>
    string Name { get; }

    /// <summary>True when members keep their partitions during a rebalance (KIP-429). A partition that moves is
    /// assigned one round after it was revoked.</summary>
    bool IsCooperative { get; }

    /// <summary>Returns custom data to send to the group leader with the subscription, or null.</summary>
    /// <param name="owned">The member's last assignment.</param>
    /// <param name="generation">The generation of that assignment; -1 if there is none.</param>
    ReadOnlyMemory<byte>? UserData(IReadOnlyCollection<TopicPartition> owned, int generation);

    /// <summary>Returns the partitions of every member. Each partition has at most one owner.</summary>
    IReadOnlyDictionary<string, List<TopicPartition>> Assign(AssignorInput input);
}
