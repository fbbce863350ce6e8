using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>Sets and clears the configs of <see cref="ReassignmentThrottle"/>.</summary>
internal sealed class ReassignmentThrottles(KafkaAdmin admin)
{
    /// <summary>Throttles the planned moves and those in progress.</summary>
    public async Task LimitBrokersAsync(
        long rate, ReassignmentFile current, ReassignmentFile plan,
        IReadOnlyDictionary<TopicPartition, Reassignment> active)
    {
        var topics = active.Keys.Union(plan.Replicas.Keys).ToLookup(one => one.Topic, one => new ThrottledMove(
            one.Partition, active.GetValueOrDefault(one)?.Replicas ?? current.Replicas[one],
            active.GetValueOrDefault(one)?.Adding ?? [], plan.Replicas.GetValueOrDefault(one)));
        foreach (IGrouping<string, ThrottledMove> topic in topics)
        {
            await AlterAsync([ConfigResource.Topic(topic.Key)], ReassignmentThrottle.OfTopic([.. topic]));
        }

        var brokers = topics.SelectMany(moves => moves).SelectMany(move => move.Leaders.Concat(move.Followers));
        await AlterAsync(brokers.Select(ConfigResource.Broker), ReassignmentThrottle.OfBroker(rate));
    }

    public Task LimitDirectoriesAsync(long rate, ReassignmentFile plan) => AlterAsync(
        plan.Directories.Keys.Select(one => ConfigResource.Broker(one.BrokerId)),
        [(ReassignmentThrottle.DirectoryRate, $"{rate}")]);

    public async Task ClearAsync(ReassignmentFile plan, Action<string> print)
    {
        int[] brokers = [.. (await admin.Cluster.DescribeAsync()).Brokers.Select(broker => broker.Id)
            .Union(plan.Replicas.Values.SelectMany(replicas => replicas)).Order()];
        print($"Clearing broker-level throttles on broker{KafkaText.Plural(brokers.Length)} {brokers.Joined()}");
        await AlterAsync(brokers.Select(ConfigResource.Broker), ReassignmentThrottle.OfBroker(rate: null));
        string[] topics = [.. plan.Replicas.Keys.Sorted().Select(one => one.Topic).Distinct()];
        print($"Clearing topic-level throttles on topic{KafkaText.Plural(topics.Length)} {topics.Joined()}");
        await AlterAsync(topics.Select(ConfigResource.Topic), ReassignmentThrottle.OfTopic([]));
    }

    private async Task AlterAsync(IEnumerable<ConfigResource> resources, (string Key, string? Value)[] configs)
    {
        IReadOnlyCollection<ConfigChange> changes = [.. configs.Select(
            one => one.Value is null ? ConfigChange.Delete(one.Key) : ConfigChange.Set(one.Key, one.Value))];
        (await admin.Configs.AlterAsync(resources.Distinct().ToDictionary(one => one, _ => changes))).ThrowFirst();
    }
}
