using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>Handles reassignments (KIP-455). Adds the new replicas first, and removes the old ones once the new ones
/// are in the ISR.</summary>
/// <remarks>A move from the replicas 1, 2, 3 to 1, 2, 4 first gives the partition all four. Broker 4 copies the log
/// like any follower. When the leader adds it to the ISR, <see cref="PartitionChangeBuilder"/> removes broker 3 in the
/// same record.</remarks>
internal sealed class ReassignmentControl(ControllerState state, ReplicaAssignments assignments)
{
    /// <summary>Starts or cancels reassignments. Version 1 can forbid replication factor changes (KIP-860).</summary>
    public ControllerDecision Alter(AlterPartitionReassignmentsRequest request)
    {
        if (request.Topics.Count == 0)
        {
            // Kafka returns an empty response before any validation. Its message is empty, not null.
            return ControllerDecision.ResponseOnly(new AlterPartitionReassignmentsResponse());
        }

        AlterPartitionReassignmentsResponse response = new()
        {
            AllowReplicationFactorChange = request.AllowReplicationFactorChange,
            ErrorMessage = null,
        };
        List<VersionedRecord> records = [];
        PartitionBudget budget = new(state.Image);
        // If a partition is repeated, each entry applies to the result of the earlier ones.
        Dictionary<(Uuid, int), PartitionRegistration> changed = [];
        foreach (AlterPartitionReassignmentsRequest.ReassignableTopic topic in request.Topics)
        {
            AlterPartitionReassignmentsResponse.ReassignableTopicResponse result = new() { Name = topic.Name };
            response.Responses.Add(result);
            foreach (AlterPartitionReassignmentsRequest.ReassignablePartition wanted in topic.Partitions)
            {
                ApiError error = Alter(
                    topic.Name, wanted, request.AllowReplicationFactorChange, budget, changed, records);
                result.Partitions.Add(new()
                {
                    PartitionIndex = wanted.PartitionIndex,
                    ErrorCode = error.Code,
                    ErrorMessage = error.Message,
                });
            }
        }

        return records.Count > ControllerOptions.MaxRecordsPerDecision
            ? ControllerDecision.ResponseOnly(ErrorResponses.Create(request,
                ErrorCode.PolicyViolation, "Unable to perform excessively large batch operation."))
            : new ControllerDecision(records, response);
    }

    /// <summary>Lists the reassignments in progress for the requested topics, or for all topics.</summary>
    public ControllerDecision List(ListPartitionReassignmentsRequest request)
    {
        ListPartitionReassignmentsResponse response = new() { ErrorMessage = null };
        if (request.Topics is { } wanted)
        {
            foreach (ListPartitionReassignmentsRequest.ListPartitionReassignmentsTopics one in wanted)
            {
                if (state.Image.Topics.TryGet(one.Name, out TopicImage? topic))
                {
                    List(topic, one.PartitionIndexes, response);
                }
            }
        }
        else
        {
            foreach (TopicImage topic in state.Image.Topics.InNameOrder)
            {
                List(topic, topic.Partitions.Keys, response);
            }
        }

        return ControllerDecision.ResponseOnly(response);
    }

    private static void List(
        TopicImage topic, IEnumerable<int> partitions, ListPartitionReassignmentsResponse response)
    {
        ListPartitionReassignmentsResponse.OngoingTopicReassignment ongoing = new() { Name = topic.Name };
        foreach (int id in partitions)
        {
            if (topic.Partitions.TryGetValue(id, out PartitionRegistration? partition) && partition.IsReassigning)
            {
                ongoing.Partitions.Add(new()
                {
                    PartitionIndex = id,
                    Replicas = [.. partition.Replicas],
                    AddingReplicas = [.. partition.AddingReplicas],
                    RemovingReplicas = [.. partition.RemovingReplicas],
                });
            }
        }

        if (ongoing.Partitions.Count > 0)
        {
            response.Topics.Add(ongoing);
        }
    }

    private ApiError Alter(
        string name,
        AlterPartitionReassignmentsRequest.ReassignablePartition wanted,
        bool mayChangeFactor,
        PartitionBudget budget,
        Dictionary<(Uuid, int), PartitionRegistration> changed,
        List<VersionedRecord> records)
    {
        if (!state.Image.Topics.TryGet(name, out TopicImage? topic))
        {
            return new(ErrorCode.UnknownTopicOrPartition, $"Unable to find a topic named {name}.");
        }

        int id = wanted.PartitionIndex;
        if (!topic.Partitions.TryGetValue(id, out PartitionRegistration? partition))
        {
            return new(ErrorCode.UnknownTopicOrPartition, $"Unable to find partition {name}:{id}.");
        }

        partition = changed.GetValueOrDefault((topic.Id, id)) ?? partition;
        ApiError error = wanted.Replicas is { } replicas
            ? Begin(topic, id, partition, replicas, mayChangeFactor, budget, out VersionedRecord? record)
            : Cancel(topic, id, partition, out record);
        if (record is { } change)
        {
            records.Add(change);
            changed[(topic.Id, id)] = partition.Merge((PartitionChangeRecord)change.Record);
        }

        return error;
    }

    private ApiError Begin(
        TopicImage topic, int id, PartitionRegistration partition, List<int> target, bool mayChangeFactor,
        PartitionBudget budget, out VersionedRecord? record)
    {
        record = null;
        ApiError error = assignments.CheckManual(target, replicationFactor: null);
        if (error.IsFailure)
        {
            return error;
        }

        int factor = partition.Replicas.Union(partition.AddingReplicas).Except(partition.RemovingReplicas).Count();
        if (!mayChangeFactor && factor != target.Count)
        {
            return new(
                ErrorCode.InvalidReplicationFactor,
                $"The replication factor is changed from {factor} to {target.Count}");
        }

        // Each new replica counts against its broker's limit of partitions at once. A replica that leaves still counts
        // until the move has ended.
        error = budget.Take(target.Except(partition.Replicas));
        if (error.IsFailure)
        {
            return error;
        }

        // Replicas that an earlier reassignment is still adding stay in the adding set. If the new target lacks one
        // that is not in sync, Kafka keeps it as one that is being removed. That would raise the minimum of in-sync
        // replicas and stop the writes, so it goes at once. But it stays if the partition takes no writes anyway,
        // because its part of the log may then be all that is left.
        int minIsr = partition.EffectiveMinIsr(state.Configs.MinInsyncReplicas(state.Image.Configs, topic.Name));
        int[] abandoned = partition.HasLeader && partition.Isr.Length >= minIsr
            ? [.. partition.AddingReplicas.Except([.. target, .. partition.Isr])]
            : [];
        int[] removing = [.. partition.Replicas.Except([.. target, .. abandoned]).Order()];
        int[] adding = [.. target.Except(partition.Replicas.Except(partition.AddingReplicas)).Order()];
        record = Builder(topic, id, partition, [.. target, .. removing], partition.Isr, removing, adding).Build();
        return ApiError.None;
    }

    private ApiError Cancel(
        TopicImage topic, int id, PartitionRegistration partition, out VersionedRecord? record)
    {
        record = null;
        if (!partition.IsReassigning)
        {
            return new(ErrorCode.NoReassignmentInProgress);
        }

        int[] replicas = [.. partition.Replicas.Except(partition.AddingReplicas)];
        int[] isr = [.. partition.Isr.Except(partition.AddingReplicas)];
        bool removesLastHolder = partition.Isr.Length > 0 || (!partition.Elr.Any(replicas.Contains)
            && partition.Elr.Concat(partition.LastKnownElr).Any(partition.AddingReplicas.Contains));
        if (isr.Length == 0 && removesLastHolder)
        {
            // The replicas that are known to have all records are among those that the cancellation removes.
            if (!state.Configs.IsUncleanElectionEnabled(state.Image.Configs, topic.Name))
            {
                return new(
                    ErrorCode.InvalidReplicaAssignment,
                    $"Unable to revert partition assignment for {topic.Name}:{id} because it would require an unclean "
                    + "leader election.");
            }

            // Without an ISR, the replicas report their logs and the best one is elected.
            isr = state.Reports.AreSentByAll(replicas) || !partition.HasLeader ? [] : [replicas[0]];
        }

        record = Builder(topic, id, partition, replicas, isr, [], []).Build();
        return ApiError.None;
    }

    private PartitionChangeBuilder Builder(
        TopicImage topic, int id, PartitionRegistration partition, int[] replicas, int[] isr, int[] removing,
        int[] adding) =>
        new(state.ContextOf(topic), id, partition, state.LeaderRule(partition))
        {
            TargetReplicas = replicas,
            TargetIsr = isr,
            TargetRemoving = removing,
            TargetAdding = adding,
        };
}
