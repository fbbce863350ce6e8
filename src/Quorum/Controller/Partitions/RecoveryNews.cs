using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>Tells the operator of elections outside the ISR and the ELR, in the server log, and also in the events and
/// the health if they cost records.</summary>
/// <remarks>Say all brokers return with new disks while the controller has kept its own. Each partition gets a leader
/// and a full ISR again, so nothing else in the health would show that the records are gone. The controller does not
/// know how many records a partition had, so it also reports one that never had any.</remarks>
/// <param name="image">Returns the latest metadata. Runs on any thread.</param>
/// <param name="addEvent">Gets a topic, and a statement about it.</param>
internal sealed class RecoveryNews(
    Func<MetadataImage> image, ILogger logger, ConditionBoard conditions, Action<string, string> addEvent)
{
    private static readonly ConditionKind Lost = new(
        "replicas-lost", "Some partitions have begun again on new disks, so their records can be lost",
        "Unless you have copied their files, restore the topics from a backup or a mirror. 'kraftsharp events' names "
        + "each partition. This finding ends after an hour, when the topic is deleted, or when the controller "
        + "restarts.")
    {
        PatienceMs = 0,
        LapseMs = 3_600_000,
    };

    /// <inheritdoc cref="ControllerState.Recovered"/>
    public void Recovered(string topic, int partition, RecoveryCase found, bool mayLose)
    {
        RecoveryLogMessages.Elected(logger, topic, partition, found, mayLose);
        if (mayLose)
        {
            addEvent(topic, $"partition {partition} can have lost records, because node {found.Best} was elected "
                + "uncleanly");
        }
    }

    /// <inheritdoc cref="ControllerState.Emptied"/>
    public void Emptied(TopicImage topic, int partition, int leader)
    {
        RecoveryLogMessages.Emptied(logger, topic.Name, partition, leader);
        addEvent(topic.Name, $"partition {partition} can have lost all records, because all available replicas have "
            + $"new disks, and node {leader} was elected");

        // The subject is the topic, so that the 50 partitions of an internal topic cannot crowd out the users' topics.
        Uuid id = topic.Id;
        string text = $"Topic {topic.Name} has only new disks for partition {partition}, and perhaps for others";
        conditions.Raise(
            Lost, $"topic {topic.Name}", new(text) { IsGone = () => !image().Topics.ById.ContainsKey(id) });
    }
}
