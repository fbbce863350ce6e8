using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.Partitions;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Topics;

/// <summary>Handles CreateTopics. For each topic it checks the name and the configs, places the replicas, and returns a
/// TopicRecord with the records of the configs and the partitions. An error in one topic does not fail the others.
/// </summary>
internal sealed class TopicCreation(ControllerState state, ConfigControl configs, ReplicaAssignments assignments)
{
    private const int MaxExemptPartitions = 200;
    private const string DerivedReplicas = "By default, a topic gets as many replicas as "
        + "offsets.topic.replication.factor. Start more brokers, or set default.replication.factor.";

    private NewTopicDefaults Defaults => new(state.Configs, state.Image);

    public ControllerDecision Create(CreateTopicsRequest request, MutationQuota quota)
    {
        CreateTopicsResponse response = new();
        List<VersionedRecord> records = [];
        PartitionBudget budget = new(state.Image);
        HashSet<string> seen = [];
        HashSet<string> duplicates =
            [.. request.Topics.Where(topic => !seen.Add(topic.Name)).Select(topic => topic.Name)];
        if (request.Topics.Where(topic => !duplicates.Contains(topic.Name)).Sum(CountRequestedPartitions)
            > ControllerOptions.MaxRecordsPerDecision)
        {
            return ControllerDecision.ResponseOnly(ErrorResponses.Create(
                request,
                ErrorCode.PolicyViolation, "Excessively large number of partitions per request."));
        }

        foreach (CreateTopicsRequest.CreatableTopic topic in request.Topics.DistinctBy(topic => topic.Name))
        {
            CreateTopicsResponse.CreatableTopicResult result = new()
            {
                Name = topic.Name,
                NumPartitions = -1,
                ReplicationFactor = -1,
            };
            ApiError error = duplicates.Contains(topic.Name)
                ? new ApiError(ErrorCode.InvalidRequest, "Duplicate topic name.")
                : Create(topic, quota, budget, records, result);
            result.ErrorCode = error.Code;
            result.ErrorMessage = error == MutationQuota.Exceeded ? null : error.MessageOrDefault;
            response.Topics.Add(result);
        }

        if (records.Count > ControllerOptions.MaxRecordsPerDecision)
        {
            return ControllerDecision.ResponseOnly(ErrorResponses.Create(
                request,
                ErrorCode.PolicyViolation, "Unable to perform excessively large batch operation."));
        }

        return request.ValidateOnly ? ControllerDecision.ResponseOnly(response)
            : new ControllerDecision(records, response);
    }

    /// <summary>Returns the number of partitions requested, before validation.</summary>
    private long CountRequestedPartitions(CreateTopicsRequest.CreatableTopic topic) => topic switch
    {
        { Assignments.Count: > 0 } => topic.Assignments.Count,
        { NumPartitions: -1 } => Defaults.Partitions,
        _ => Math.Max(0, topic.NumPartitions),
    };

    /// <param name="earlier">The records for the earlier topics of the request, which the image does not have yet.
    /// </param>
    private ApiError CheckName(string name, List<VersionedRecord> earlier)
    {
        if (name == TopicNameRules.ClusterMetadata)
        {
            return new(ErrorCode.InvalidRequest, $"Creation of internal topic {name} is prohibited.");
        }

        if (TopicNameRules.Check(name) is { } error)
        {
            return new(ErrorCode.InvalidTopic, error);
        }

        if (state.Image.Topics.TryGet(name, out _))
        {
            return new(ErrorCode.TopicAlreadyExists, $"Topic '{name}' already exists.");
        }

        IEnumerable<string> accepted =
            earlier.Select(static one => one.Record).OfType<TopicRecord>().Select(static topic => topic.Name);
        if (state.Options.RefusalOfName(name, state.Image.Topics.ByName.Keys.Concat(accepted)) is { } reason)
        {
            return new(ErrorCode.InvalidTopic, $"Topic name is invalid: {reason}. Choose another name.");
        }

        return state.Image.Topics.CollidesWith(name) is not { } other
            ? ApiError.None
            : new(ErrorCode.InvalidTopic, $"Topic '{name}' collides with existing topic: {other}");
    }

    private ApiError Create(
        CreateTopicsRequest.CreatableTopic topic,
        MutationQuota quota,
        PartitionBudget budget,
        List<VersionedRecord> records,
        CreateTopicsResponse.CreatableTopicResult result)
    {
        ApiError error = CheckName(topic.Name, records);
        if (error.IsFailure)
        {
            return error;
        }

        List<VersionedRecord> configRecords = [];
        error = configs.SetNewTopicConfigs(topic, configRecords);
        if (error.IsFailure)
        {
            return error;
        }

        List<PartitionRegistration> partitions = [];
        error = NewPartitions(topic, partitions);
        if (error.IsFailure)
        {
            return error;
        }

        if (!quota.TryTake(partitions.Count))
        {
            return MutationQuota.Exceeded;
        }

        // The brokers create internal topics such as __consumer_offsets at first use. These may exceed the brokers'
        // limit of partitions, so that the first group or transaction of a full cluster still works.
        bool isExempt = state.Options.InternalTopics.Contains(topic.Name) && partitions.Count <= MaxExemptPartitions;
        error = budget.Take(isExempt ? [] : partitions.SelectMany(static partition => partition.Replicas));
        if (error.IsFailure)
        {
            return error;
        }

        Uuid id = NewTopicId();
        records.Add(new VersionedRecord(new TopicRecord { Name = topic.Name, TopicId = id }, 0));
        records.AddRange(configRecords);
        for (int i = 0; i < partitions.Count; i++)
        {
            records.Add(new VersionedRecord(
                partitions[i].ToRecord(id, i, state.MetadataVersion), state.MetadataVersion.PartitionRecordVersion));
        }

        result.TopicId = id;
        result.NumPartitions = partitions.Count;
        result.ReplicationFactor = (short)partitions[0].Replicas.Length;
        result.Configs = Describe(topic);
        return ApiError.None;
    }

    private ApiError NewPartitions(
        CreateTopicsRequest.CreatableTopic topic, List<PartitionRegistration> partitions)
    {
        if (topic.Assignments.Count > 0)
        {
            return Manual(topic, partitions);
        }

        if (topic.ReplicationFactor is < -1 or 0)
        {
            return new(
                ErrorCode.InvalidReplicationFactor,
                "Replication factor must be larger than 0, or -1 to use the default value.");
        }

        if (topic.NumPartitions is < -1 or 0)
        {
            return new(
                ErrorCode.InvalidPartitions, "Number of partitions was set to an invalid non-positive value.");
        }

        int count = topic.NumPartitions == -1 ? Defaults.Partitions : topic.NumPartitions;
        int factor = topic.ReplicationFactor == -1 ? Defaults.Replicas : topic.ReplicationFactor;
        ApiError error = assignments.Place(count, factor, partitions);
        return error.IsFailure && topic.ReplicationFactor == -1 && Defaults.AreReplicasDerived
            ? error with { Message = $"{error.Message} {DerivedReplicas}" }
            : error;
    }

    private ApiError Manual(CreateTopicsRequest.CreatableTopic topic, List<PartitionRegistration> partitions)
    {
        if (topic.ReplicationFactor != -1)
        {
            return new(
                ErrorCode.InvalidRequest,
                "A manual partition assignment was specified, but replication factor was not set to -1.");
        }

        if (topic.NumPartitions != -1)
        {
            return new(
                ErrorCode.InvalidRequest,
                "A manual partition assignment was specified, but numPartitions was not set to -1.");
        }

        SortedDictionary<int, IReadOnlyList<int>> byPartition = [];
        int? factor = null;
        foreach (CreateTopicsRequest.CreatableReplicaAssignment assignment in topic.Assignments)
        {
            if (!byPartition.TryAdd(assignment.PartitionIndex, assignment.BrokerIds))
            {
                return new(
                    ErrorCode.InvalidReplicaAssignment,
                    $"Found multiple manual partition assignments for partition {assignment.PartitionIndex}");
            }

            ApiError error = assignments.CheckManual(assignment.BrokerIds, factor);
            if (error.IsFailure)
            {
                return error;
            }

            factor = assignment.BrokerIds.Count;
        }

        return byPartition.Keys.SequenceEqual(Enumerable.Range(0, byPartition.Count))
            ? assignments.Manual(byPartition.Values, 0, null, partitions)
            : new(
                ErrorCode.InvalidReplicaAssignment, "partitions should be a consecutive 0-based integer sequence");
    }

    private Uuid NewTopicId()
    {
        Uuid id;
        do
        {
            id = state.Prng.NextUuid();
        }
        while (state.Image.Topics.TryGet(id, out _) || id == Uuid.MetadataTopicId);
        return id;
    }

    private List<CreateTopicsResponse.CreatableTopicConfigs> Describe(
        CreateTopicsRequest.CreatableTopic topic)
    {
        Dictionary<string, string> overrides = [];
        foreach (CreateTopicsRequest.CreatableTopicConfig config in topic.Configs)
        {
            overrides[config.Name] = config.Value ?? "";
        }

        return
        [
            .. state.Configs.Topic(state.Image.Configs, overrides).Select(entry =>
                new CreateTopicsResponse.CreatableTopicConfigs
                {
                    Name = entry.Name,

                    // Overrides are returned as written, without normalization.
                    Value = entry.IsSensitive ? null : overrides.GetValueOrDefault(entry.Name) ?? entry.Value,
                    ReadOnly = entry.IsReadOnly,
                    ConfigSource = (sbyte)entry.Source,
                    IsSensitive = entry.IsSensitive,
                }),
        ];
    }
}
