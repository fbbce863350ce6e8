using System.Globalization;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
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
    Func<MetadataImage> image, TimeProvider time, ILogger logger, ConditionBoard conditions,
    Action<string, string> addEvent)
{
    private const int LastsMs = 3_600_000;

    private static readonly ConditionKind Lost = new(
        "replicas-lost", "Some partitions have begun again on new disks, so their records can be lost",
        "Unless you have copied their files, restore the topics from a backup or a mirror. 'kraftsharp events' names "
        + "each partition. This finding ends after an hour, or when the topic is deleted.")
    {
        PatienceMs = 0,
        LapseMs = LastsMs,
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
        Raise(topic, $"partition {partition}, and perhaps for others", time.WallClockMs());
    }

    /// <summary>Returns the record from which later controllers learn of an emptied partition. It returns none if the
    /// topic is gone, or has just got that record for another partition.</summary>
    public VersionedRecord[] NoteOf(Uuid topicId, MetadataImage latest) =>
        latest.Topics.ById.ContainsKey(topicId) && NotedMs(topicId, latest) < time.WallClockMs() - (LastsMs / 60)
            ? [CopyRecords.Record(MirrorKeys.Emptied + topicId, $"{time.WallClockMs()}")]
            : [];

    /// <summary>Raises the findings that earlier controllers have noted, for the rest of their hour.</summary>
    public void Resume(MetadataImage latest)
    {
        foreach (string key in latest.Mirrors.KeysWith(MirrorKeys.Emptied))
        {
            if (Uuid.TryParse(key[MirrorKeys.Emptied.Length..], out Uuid id)
                && latest.Topics.TryGet(id, out TopicImage? topic)
                && NotedMs(id, latest) + LastsMs > time.WallClockMs())
            {
                Raise(topic, "at least one partition", NotedMs(id, latest));
            }
        }
    }

    private static long NotedMs(Uuid topicId, MetadataImage latest) => long.TryParse(
        latest.Mirrors.Values.GetValueOrDefault(MirrorKeys.Emptied + topicId), CultureInfo.InvariantCulture,
        out long ms) ? ms : long.MinValue;

    // The subject is the topic, so that the 50 partitions of an internal topic cannot crowd out the users' topics.
    private void Raise(TopicImage topic, string partitions, long sinceMs) => conditions.Raise(
        Lost, $"topic {topic.Name}", new($"Topic {topic.Name} has only new disks for {partitions}")
        {
            IsGone = () => !image().Topics.ById.ContainsKey(topic.Id) || time.WallClockMs() > sinceMs + LastsMs,
        });
}
