using KRaftSharp.Broker.Peers;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Creates, grows and deletes topics, elects leaders and moves replicas.</summary>
internal sealed class TopicCalls(KafkaGateway kafka)
{
    private const int TimeoutMs = 30_000;

    /// <exception cref="AdminHttpException">The controller rejects the topic.</exception>
    public async Task CreateAsync(CreateTopicsRequest.CreatableTopic topic, bool validateOnly)
    {
        CreateTopicsRequest request = PeerMessages.CreateTopics([topic], KafkaGateway.RequestTimeout);
        request.ValidateOnly = validateOnly;
        await ConfigCalls.SuggestOnErrorAsync(
            Client.Admin.ConfigResourceType.Topic, topic.Configs.Select(one => (one.Name, one.Value)),
            kafka.ChangeAsync(request, (CreateTopicsResponse response) =>
                (response.Topics[0].ErrorCode, response.Topics[0].ErrorMessage)));
    }

    /// <summary>Deletes a topic by its id, so that the controller keeps a newer topic of the same name.</summary>
    public async Task DeleteAsync(Uuid topic, bool isDryRun)
    {
        DeleteTopicsRequest request = new()
        {
            Topics = [new DeleteTopicsRequest.DeleteTopicState { Name = null, TopicId = topic }],
            TimeoutMs = TimeoutMs,
        };
        await kafka.ChangeAsync(request, (DeleteTopicsResponse response) =>
            (response.Responses[0].ErrorCode, response.Responses[0].ErrorMessage), isDryRun);
    }

    /// <summary>Adds partitions, also to an internal topic. So the caller must first review the effects.</summary>
    /// <param name="count">The new number of partitions.</param>
    public async Task GrowAsync(string topic, int count, bool validateOnly)
    {
        CreatePartitionsRequest request = new()
        {
            Topics =
            [
                new CreatePartitionsRequest.CreatePartitionsTopic { Name = topic, Count = count, Assignments = null },
            ],
            TimeoutMs = TimeoutMs,
            ValidateOnly = validateOnly,
            UnknownTags = OwnMessages.GrowthConsent.ToFields(true),
        };
        await kafka.ChangeAsync(request, (CreatePartitionsResponse response) =>
            (response.Results[0].ErrorCode, response.Results[0].ErrorMessage));
    }

    /// <summary>Elects leaders and returns a result for each partition.</summary>
    public Task<IReadOnlyList<PartitionOpResult>> ElectAsync(
        sbyte type, IEnumerable<(string Topic, int Partition)>? partitions, bool isDryRun)
    {
        ElectLeadersRequest request = AdminMessages.Elect(type, partitions, TimeoutMs);
        return kafka.CallAnyAsync<ElectLeadersResponse, IReadOnlyList<PartitionOpResult>>(request, response =>
        {
            AdminHttpException.ThrowIf(response.ErrorCode);
            return [.. from topic in response.ReplicaElectionResults
                       from partition in topic.PartitionResult
                       select ResultOf(
                           topic.Topic, partition.PartitionId, partition.ErrorCode, partition.ErrorMessage)];
        }, isDryRun);
    }

    /// <summary>Starts reassignments. Null replicas cancel a partition's reassignment.</summary>
    public Task<IReadOnlyList<PartitionOpResult>> ReassignAsync(
        IEnumerable<(string Topic, int Partition, IReadOnlyList<int>? Replicas)> moves, bool isDryRun)
    {
        AlterPartitionReassignmentsRequest request = AdminMessages.Reassign(moves, TimeoutMs);
        return kafka.CallAnyAsync<AlterPartitionReassignmentsResponse, IReadOnlyList<PartitionOpResult>>(
            request, response =>
            {
                AdminHttpException.ThrowIf(response.ErrorCode, response.ErrorMessage);
                return [.. from topic in response.Responses
                           from partition in topic.Partitions
                           select ResultOf(
                               topic.Name, partition.PartitionIndex, partition.ErrorCode, partition.ErrorMessage)];
            }, isDryRun);
    }

    private static PartitionOpResult ResultOf(string topic, int partition, ErrorCode error, string? message) =>
        error == ErrorCode.None
            ? new(topic, partition, 0, null, null)
            : new(topic, partition, KafkaErrorMap.StatusOf(error).Code, ErrorCodes.KafkaName(error),
                string.IsNullOrEmpty(message) ? ErrorCodes.Message(error) : message);
}
