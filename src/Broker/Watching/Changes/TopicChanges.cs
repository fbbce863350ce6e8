using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Watching.Changes;

/// <summary>Describes the requests that change topics, their records and their replicas as <see cref="Change"/>s, for
/// the <see cref="ChangeWatch"/>.</summary>
internal static class TopicChanges
{
    private static readonly ChangeVerb Grow = new("raised the partitions", "raise the partitions");
    private static readonly ChangeVerb Reassign = new("began to reassign", "reassign") { IsOfPlacement = true };
    private static readonly ChangeVerb Move = new("began to move", "move");
    private static readonly ChangeVerb GiveUp = new("was told to give up the corrupt records of", "give up records of");

    private static readonly ChangeVerb Cancel =
        new("cancelled the reassignment of", "cancel the reassignment of") { IsOfPlacement = true };

    // These events are limited, because Kafka Streams deletes the records of its repartition topics twice a minute.
    private static readonly ChangeVerb DeleteRecords = new("deleted the records", "delete the records")
    {
        Pace = new(perPeriod: 5, maxKeys: 2000) { PeriodMs = 3_600_000, MayBeRoutine = true },
    };

    /// <summary>Returns null for any other request.</summary>
    public static IEnumerable<Change>? Of(IApiMessage request, TopicsImage topics) => request switch
    {
        CreateTopicsRequest create => create.Topics.SelectMany(Creation),
        DeleteTopicsRequest delete => delete.TopicNames.Concat(delete.Topics.Select(one => one.Name ?? NameOf(
            one.TopicId, topics))).Select(name => new Change(Change.OfTopic(name), ChangeVerb.Delete, name)),
        CreatePartitionsRequest grow =>
            from topic in grow.Topics
            let before = topics.TryGet(topic.Name, out TopicImage? known) ? $"from {known.Partitions.Count} " : ""
            select new Change(Change.OfTopic(topic.Name), Grow, topic.Name, $"{before}to {topic.Count}"),
        DeleteRecordsRequest delete =>
            from topic in delete.Topics
            from one in topic.Partitions
            select Item(topic.Name, one.PartitionIndex, DeleteRecords, one.Offset < 0
                ? $"of partition {one.PartitionIndex} up to its end"
                : $"of partition {one.PartitionIndex} before offset {one.Offset}"),
        AlterPartitionReassignmentsRequest reassign =>
            from topic in reassign.Topics
            from one in topic.Partitions
            select Reassignment(topic.Name, one, topics),
        AlterReplicaLogDirsRequest move =>
            from directory in move.Dirs
            from topic in directory.Topics
            from index in topic.Partitions
            select Item(topic.Name, index, Move, $"partition {index} to {directory.Path}") with
            {
                About = Change.OfTopic(topic.Name) with { NeedsCluster = true },
            },
        ElectLeadersRequest elect => Elections(elect),
        DescribeLogDirsRequest when OwnMessages.AcceptLoss.Read(request.UnknownTags) is { Executes: true } loss =>
            loss.Partitions.Select(index => new Change(Change.OfTopic(loss.Topic), GiveUp, null, $"partition {index}")),
        _ => null,
    };

    /// <summary>Returns the id itself for a topic that is not known.</summary>
    public static string NameOf(Uuid id, TopicsImage topics) =>
        topics.TryGet(id, out TopicImage? topic) ? topic.Name : id.ToString();

    /// <summary>Returns null if the cluster chooses the number of partitions.</summary>
    public static string? Size(int partitions, int replicas) => partitions <= 0
        ? null
        : $"with {EventText.Count(partitions, "partition")}"
            + (replicas > 0 ? $" and replication factor {replicas}" : "");

    private static Change Item(string topic, int partition, ChangeVerb verb, string detail) =>
        new(Change.OfTopic(topic), verb, topic, detail) { Partition = partition };

    private static IEnumerable<Change> Creation(CreateTopicsRequest.CreatableTopic topic)
    {
        yield return new Change(
            Change.OfTopic(topic.Name), ChangeVerb.Create, topic.Name,
            Size(topic.NumPartitions, topic.ReplicationFactor));

        // The configs get an event of their own, because reading them needs a further permission.
        foreach (CreateTopicsRequest.CreatableTopicConfig config in topic.Configs)
        {
            yield return ConfigChanges.OfNewTopic(topic.Name, config.Name, config.Value);
        }
    }

    private static Change Reassignment(
        string topic, AlterPartitionReassignmentsRequest.ReassignablePartition wanted, TopicsImage topics)
    {
        int index = wanted.PartitionIndex;
        string before = topics.Partition(topic, index) is { } now ? $" from [{string.Join(',', now.Replicas)}]" : "";
        return wanted.Replicas is { } replicas
            ? Item(topic, index, Reassign, $"partition {index}{before} to [{string.Join(',', replicas)}]")
            : Item(topic, index, Cancel, $"partition {index}");
    }

    private static IEnumerable<Change> Elections(ElectLeadersRequest elect)
    {
        bool isPreferred = elect.ElectionType == 0;
        string kind = isPreferred ? "a preferred" : "an unclean";
        ChangeVerb verb = new($"ran {kind} election in", $"run {kind} election in") { IsOfPlacement = isPreferred };
        return elect.TopicPartitions is { } named
            ? from topic in named
              from index in topic.Partitions
              select Item(topic.Topic, index, verb, $"partition {index}")
            : [new Change(Change.Of("cluster"), verb, null, "all partitions that need one")];
    }
}
