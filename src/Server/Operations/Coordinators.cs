using KRaftSharp.Broker.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Server.Operations;

/// <summary>Tells whether the brokers' lists of groups or transactions are complete together.</summary>
/// <remarks>As in Kafka, each broker lists what it coordinates, and none reports a partition without a leader.
/// </remarks>
public static class Coordinators
{
    /// <summary>Succeeds also for a user who may not describe the topic, and so cannot know.</summary>
    /// <param name="topic">The topic of the groups or of the transactions.</param>
    public static async Task<Outcome> CheckAsync(KafkaAdmin admin, string topic, CancellationToken cancellation) =>
        Check(topic, await admin.Topics.ListAsync(includeInternal: true, cancellation));

    /// <exception cref="KafkaException">Some groups have no coordinator.</exception>
    internal static async Task<IReadOnlyList<GroupListing>> ListAllGroupsAsync(
        KafkaAdmin admin, CancellationToken cancellation)
    {
        (await CheckAsync(admin, TopicNames.ConsumerOffsets, cancellation)).ThrowIfFailed();
        return await admin.Groups.ListAsync(cancellation: cancellation);
    }

    internal static Outcome Check(string topic, IEnumerable<TopicView> all) => Check(
        topic,
        all.Where(one => one.Name == topic).SelectMany(one => one.Partitions).Where(one => one.LeaderId < 0)
            .Select(one => one.Index));

    internal static Outcome Check(string topic, IEnumerable<int> leaderless)
    {
        string items = topic == TopicNames.ConsumerOffsets ? "the offsets of some groups" : "some transactions";
        return leaderless.ToArray() is [var first, ..]
            ? new Outcome(ErrorCode.CoordinatorNotAvailable, $"{items} cannot be read: {topic}-{first} has no leader")
            : Outcome.Ok;
    }
}
