using System.Collections.Immutable;
using KRaftSharp.Broker.Groups.Consumer;
using KRaftSharp.Broker.Groups.Share;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Groups;

/// <summary>The default assignors of consumer and share groups, for equal subscriptions to several topics.</summary>
public sealed class TopicSpreadTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Assign_MembersComeAndGo_SpreadsEachTopicWithTheFewestMoves(bool isShare)
    {
        for (ulong seed = 0; seed < 100; seed++)
        {
            Prng random = new(seed);
            Dictionary<Uuid, int> sizes = Enumerable.Range(1, random.Between(2, 5))
                .ToDictionary(i => new Uuid(1, i), i => random.Between(i == 1 ? 16 : 1, 40));
            List<AssignmentInput.Member> members = [];
            for (int step = 0; step < 16; step++)
            {
                if (members.Count > 1 && random.Below(3) == 0)
                {
                    members.RemoveAt(random.Below(members.Count));
                }
                else
                {
                    members.Insert(random.Below(members.Count + 1), new($"m{step}", null, [.. sizes.Keys], []));
                }

                var next = Assign(members, sizes, isShare);
                Assert.All(members, one => Assert.True(
                    one.Target.IsSubsetOf(next[one.Id]) || one.Target.IsSupersetOf(next[one.Id])));
                Assert.Equal(sizes.Values.Sum(), next.Values.SelectMany(all => all).Distinct().Count());
                members = [.. members.Select(one => one with { Target = next[one.Id] })];
                foreach ((Uuid topic, int size) in sizes)
                {
                    int[] shares = [.. members.Select(one => one.Target.Count(held => held.TopicId == topic))];
                    Assert.True(
                        shares.Sum() == size && shares.All(share => Math.Abs(share - shares.Average()) <= 2),
                        $"seed {seed}, step {step}: {string.Join(' ', shares)}");
                }
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Assign_BalancedWithATopicForEachMember_MovesNothing(bool isShare)
    {
        Dictionary<Uuid, int> sizes = Enumerable.Range(1, 3).ToDictionary(i => new Uuid(1, i), _ => 6);
        List<AssignmentInput.Member> members = [.. sizes.Keys.Select(topic => new AssignmentInput.Member(
            $"{topic}", null, [.. sizes.Keys],
            [.. Enumerable.Range(0, 6).Select(index => new TopicIdPartition(topic, index))]))];

        var next = Assign(members, sizes, isShare);

        Assert.All(members, one => Assert.True(one.Target.SetEquals(next[one.Id])));
    }

    private static Dictionary<string, ImmutableSortedSet<TopicIdPartition>> Assign(
        List<AssignmentInput.Member> members, Dictionary<Uuid, int> sizes, bool isShare) => isShare
        ? SimpleAssignor.Assign(members, sizes.ToDictionary(
            topic => topic.Key, topic => (IReadOnlyList<int>)[.. Enumerable.Range(0, topic.Value)]))
        : UniformAssignor.Assign(new AssignmentInput(members, sizes));
}
