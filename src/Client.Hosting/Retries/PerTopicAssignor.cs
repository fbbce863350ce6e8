using KRaftSharp.Client.Consumer.Assignors;

namespace KRaftSharp.Client.Hosting;

/// <summary>Gives each instance of a worker an equal part of each topic, in cooperative rebalances.</summary>
/// <remarks>The cooperative sticky assignor balances only the total. Of three instances, one could get all partitions
/// of the topic that has the work, and the others only those of idle retry topics. So this class applies that assignor
/// to each topic by itself. It has the same name and data, and shares a group with instances that use the plain one.
/// </remarks>
/// <param name="poolsSmallTopics">True to assign the topics with fewer partitions than members together, so that they
/// do not all go to the same first members. That suits only topics with similar loads.</param>
internal sealed class PerTopicAssignor(bool poolsSmallTopics) : IPartitionAssignor
{
    private static readonly IPartitionAssignor Sticky = PartitionAssignors.CooperativeSticky;

    public string Name => Sticky.Name;

    public bool IsCooperative => true;

    public ReadOnlyMemory<byte>? UserData(IReadOnlyCollection<TopicPartition> owned, int generation) =>
        Sticky.UserData(owned, generation);

    public IReadOnlyDictionary<string, List<TopicPartition>> Assign(AssignorInput input)
    {
        var assignment = input.Members.ToDictionary(member => member.Id, _ => new List<TopicPartition>());
        var parts = input.Topics.Keys.GroupBy(
            topic => poolsSmallTopics && input.Topics[topic].Count < input.Members.Count ? "" : topic);
        foreach (IEnumerable<string> topics in parts)
        {
            foreach ((string member, List<TopicPartition> partitions) in Sticky.Assign(Restrict(input, [.. topics])))
            {
                assignment[member].AddRange(partitions);
            }
        }

        return assignment;
    }

    private static AssignorInput Restrict(AssignorInput input, HashSet<string> topics)
    {
        IEnumerable<AssignorMember> members = input.Members.Select(member => member with
        {
            Topics = [.. member.Topics.Where(topics.Contains)],
            Owned = [.. member.Owned.Where(partition => topics.Contains(partition.Topic))],
        });
        return input with { Members = [.. members] };
    }
}
