using KRaftSharp.Client;
using KRaftSharp.Client.Consumer.Assignors;
using KRaftSharp.Client.Hosting;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

/// <summary>How the retries of a queue worker are divided between its topics and its instances.</summary>
public sealed class RetrySharingTests
{
    private static readonly string[] Topics = ["retry-1", "retry-2", "retry-3"];

    [Fact]
    public void Instances_JoinOneAfterAnother_EachEndsWithItsShareOfEachTopic()
    {
        Dictionary<string, List<TopicPartition>> owned = [];
        for (int instances = 1; instances <= 7; instances++)
        {
            owned[$"m{instances}"] = [];
            var before = owned;
            var revoked = Assign(before, partitions: 32);
            owned = Assign(revoked, partitions: 32);

            Assert.All(revoked, now => Assert.Empty(now.Value.Except(before[now.Key]).Intersect(AllOf(before))));
            Assert.Equal(96, AllOf(owned).Distinct().Count());
            Assert.All(
                owned.Values.SelectMany(_ => Topics, (own, topic) => own.Count(it => it.Topic == topic)),
                count => Assert.InRange(count, 32 / instances, (32 / instances) + 1));
        }
    }

    [Fact]
    public void Topics_HaveFewerPartitionsThanInstances_GoToDifferentInstances()
    {
        var owned = Assign(new() { ["a"] = [], ["b"] = [], ["c"] = [] }, partitions: 1);

        Assert.All(owned.Values, partitions => Assert.Single(partitions));
    }

    [Fact]
    public void SmallTopics_OfAnOrdinaryWorker_GiveNoInstanceTwoPartitionsOfOne()
    {
        List<TopicPartition> all =
            [.. Topics.SelectMany(_ => (int[])[0, 1], (topic, i) => new TopicPartition(topic, i))];

        var owned = Assign(new() { ["a"] = all, ["b"] = [], ["c"] = [] }, partitions: 2, pools: false);

        Assert.Equal(Topics, owned["a"].Select(partition => partition.Topic).Order());
    }

    [Theory]
    [InlineData("1 2 3", 2, 2)]
    [InlineData("1 3", 2, 3)]
    [InlineData("1 2", 3, 2)]
    [InlineData("", 1, null)]
    public void RetryTopic_IsMissing_NearestOtherIsUsed(string existing, int wanted, int? used)
    {
        QueueWorkerOptions options =
            new() { ShareConsumer = new() { BootstrapServers = "127.0.0.1:1", GroupId = "g" }, Topics = ["t"] };
        HashSet<string> names = [.. existing.Split(' ').Select(number => $"t.g.retry-{number}")];

        UsableTopics usable = new(options.RetryTopicsOf(options.ShareConsumer, ["t"]), names);

        Assert.Equal(used is null ? null : $"t.g.retry-{used}", usable.NearestRetryTopic("t", wanted));
    }

    private static IEnumerable<TopicPartition> AllOf(Dictionary<string, List<TopicPartition>> owned) =>
        owned.Values.SelectMany(partitions => partitions);

    private static Dictionary<string, List<TopicPartition>> Assign(
        Dictionary<string, List<TopicPartition>> owned, int partitions, bool pools = true)
    {
        IReadOnlyList<IReadOnlyCollection<string>> racks = [.. Enumerable.Repeat<string[]>([], partitions)];
        AssignorInput input = new(
            [.. owned.Select(it => new AssignorMember(it.Key, Topics) { Owned = it.Value, Generation = 1 })],
            Topics.ToDictionary(topic => topic, _ => racks));
        return new PerTopicAssignor(pools).Assign(input).ToDictionary();
    }
}
