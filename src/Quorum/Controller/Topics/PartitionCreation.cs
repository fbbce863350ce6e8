using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.Partitions;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Quorum.Controller.Topics;

/// <summary>Handles CreatePartitions.</summary>
internal sealed class PartitionCreation(ControllerState state, ReplicaAssignments assignments)
{
    /// <param name="isForCopy">True if a mirror adds partitions to its own topics. Nobody else may do that while a
    /// topic is closed to producers.</param>
    public ControllerDecision Create(CreatePartitionsRequest request, MutationQuota quota, bool isForCopy = false)
    {
        CreatePartitionsResponse response = new();
        List<VersionedRecord> records = [];
        PartitionBudget budget = new(state.Image);
        bool hasConsent = OwnMessages.GrowthConsent.Read(request.UnknownTags) == true;
        HashSet<string> seen = [];
        HashSet<string> duplicates =
            [.. request.Topics.Where(topic => !seen.Add(topic.Name)).Select(topic => topic.Name)];
        if (request.Topics.Where(topic => !duplicates.Contains(topic.Name)).Sum(CountRequestedPartitions)
            > ControllerOptions.MaxRecordsPerDecision)
        {
            return ControllerDecision.ResponseOnly(ErrorResponses.Create(
                request,
                ErrorCode.PolicyViolation, "Excessively large number of additional partitions per request."));
        }

        foreach (var topic in request.Topics.DistinctBy(topic => topic.Name))
        {
            ApiError error = duplicates.Contains(topic.Name)
                ? new ApiError(ErrorCode.InvalidRequest, "Duplicate topic name.")
                : Grow(topic, quota, isForCopy, hasConsent, budget, records);
            response.Results.Add(new CreatePartitionsResponse.CreatePartitionsTopicResult
            {
                Name = topic.Name,
                ErrorCode = error.Code,
                ErrorMessage = error.Message,
            });
        }

        return request.ValidateOnly ? ControllerDecision.ResponseOnly(response)
            : new ControllerDecision(records, response);
    }

    /// <summary>Returns the number of additional partitions requested, before validation.</summary>
    private long CountRequestedPartitions(CreatePartitionsRequest.CreatePartitionsTopic wanted) =>
        state.Image.Topics.TryGet(wanted.Name, out TopicImage? topic)
            ? Math.Max(0L, (long)wanted.Count - topic.Partitions.Count)
            : 0;

    private ApiError Grow(
        CreatePartitionsRequest.CreatePartitionsTopic wanted, MutationQuota quota, bool isForCopy, bool hasConsent,
        PartitionBudget budget, List<VersionedRecord> records)
    {
        if (!state.Image.Topics.TryGet(wanted.Name, out TopicImage? topic))
        {
            return new(ErrorCode.UnknownTopicOrPartition);
        }

        if (!isForCopy && state.Image.Mirrors.CheckWritable(topic.Id, topic.Name) is { } closed)
        {
            return new(ErrorCode.PolicyViolation, closed);
        }

        int existing = topic.Partitions.Count;
        if (wanted.Count == existing)
        {
            return new(ErrorCode.InvalidPartitions, $"Topic already has {existing} partition(s).");
        }

        if (wanted.Count < existing)
        {
            return new(
                ErrorCode.InvalidPartitions,
                $"The topic {wanted.Name} currently has {existing} partition(s); {wanted.Count} would not be an "
                + "increase.");
        }

        if (TopicNames.IsKeyedByPartitionCount(topic.Name) && !hasConsent)
        {
            return new(
                ErrorCode.PolicyViolation,
                $"The number of partitions of {topic.Name} decides where the cluster finds its state, so with more "
                + "partitions it would lose that state. If you accept the loss, use 'kraftsharp topics alter'.");
        }

        int additional = wanted.Count - existing;
        if (wanted.Assignments is { } given && given.Count != additional)
        {
            return new(
                ErrorCode.InvalidReplicaAssignment,
                $"Attempted to add {additional} additional partition(s), but only {given.Count} assignment(s) were "
                + "specified.");
        }

        if (!quota.TryTake(additional))
        {
            return MutationQuota.Exceeded;
        }

        int factor = FactorOf(topic.Partitions.Values.First());
        List<PartitionRegistration> partitions = [];
        ApiError error = wanted.Assignments is { } assigned
            ? assignments.Manual(assigned.Select(one => one.BrokerIds), existing, factor, partitions)
            : assignments.Place(additional, factor, partitions, topic.Partitions.Values);
        error = error.IsFailure ? error : budget.Take(partitions.SelectMany(static partition => partition.Replicas));
        for (int i = 0; !error.IsFailure && i < partitions.Count; i++)
        {
            records.Add(new VersionedRecord(
                partitions[i].ToRecord(topic.Id, existing + i, state.MetadataVersion),
                state.MetadataVersion.PartitionRecordVersion));
        }

        return error;
    }

    /// <summary>Returns the replication factor for the new partitions, from the topic's first partition.</summary>
    /// <remarks>During a move from the brokers 1, 2, 3 to 1, 2, 4, that partition has four replicas, and Kafka gives
    /// the new partitions four too. While the balancer runs, they get three, because a user cannot know of its moves.
    /// </remarks>
    private int FactorOf(PartitionRegistration first) =>
        state.Image.Configs.Written(ConfigResource.DefaultBroker).Keys.Any(BalanceConfigs.IsRunKey)
            ? first.Replicas.Length - first.RemovingReplicas.Length
            : first.Replicas.Length;
}
