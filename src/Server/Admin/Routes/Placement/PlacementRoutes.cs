using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Placement;

/// <summary>Routes for leader elections, reassignments and broker removal.</summary>
internal sealed class PlacementRoutes(AdminServices services)
{
    private static readonly AdminQuery[] DryRun = [AdminQuery.DryRun];

    public IEnumerable<AdminRoute> Routes =>
    [
        new("POST", "/v1/elections", Right.AlterCluster,
            "Elects leaders: preferred ones, or unclean ones where no in-sync replica is alive.", ElectAsync)
        {
            Body = AdminJson.Default.ElectBody, Response = AdminJson.Default.IReadOnlyListPartitionOpResult,
            Query = DryRun,
        },
        new("GET", "/v1/reassignments", Right.DescribeCluster, "The reassignments in progress.", List)
        { Response = AdminJson.Default.IReadOnlyListReassignmentState },
        new("POST", "/v1/reassignments", Right.AlterCluster,
            "Starts reassignments. An entry without replicas cancels the partition's reassignment.", ReassignAsync)
        {
            Body = AdminJson.Default.ReassignBody, Response = AdminJson.Default.IReadOnlyListPartitionOpResult,
            Query = DryRun,
        },
        new("DELETE", "/v1/brokers/{broker_id}", Right.AlterCluster, "Unregisters a decommissioned broker.",
            UnregisterAsync)
        { Success = 204, Query = DryRun },
    ];

    private async ValueTask<AdminResponse> ElectAsync(AdminCall call)
    {
        ElectBody body = await call.ReadAsync(AdminJson.Default.ElectBody);
        sbyte type = body.Type switch
        {
            null or "preferred" => TopicCalls.Preferred,
            "unclean" => TopicCalls.Unclean,
            var other => throw AdminHttpException.BadRequest($"The type must be preferred or unclean, not {other}"),
        };
        MetadataImage image = services.Image;
        List<(string Topic, int Partition)> partitions = [.. body.Partitions is { } named
            ? named.Select(partition => (partition.Topic, partition.Partition))
            : from topic in image.Topics.InNameOrder
              from partition in topic.Partitions
              where type == TopicCalls.Preferred ? !partition.Value.HasPreferredLeader : !partition.Value.HasLeader
              select (topic.Name, partition.Key)];
        if (!call.IsDryRun)
        {
            return Respond(await services.Topics.ElectAsync(type, partitions));
        }

        return Respond([.. partitions.Select(partition => DryRunCheck(image, type, partition))]);
    }

    private static PartitionOpResult DryRunCheck(MetadataImage image, sbyte type, (string Topic, int Partition) key)
    {
        PartitionRegistration? partition = image.Topics.Partition(key.Topic, key.Partition);
        ErrorCode error = partition switch
        {
            null => ErrorCode.UnknownTopicOrPartition,
            _ when type == TopicCalls.Preferred && partition.HasPreferredLeader => ErrorCode.ElectionNotNeeded,
            _ when type == TopicCalls.Preferred && !(image.Cluster.IsActive(partition.PreferredReplica)
                && partition.Isr.Contains(partition.PreferredReplica)) => ErrorCode.PreferredLeaderNotAvailable,
            _ when type == TopicCalls.Unclean && partition.HasLeader => ErrorCode.ElectionNotNeeded,
            _ when type == TopicCalls.Unclean && !partition.Replicas.Any(image.Cluster.IsActive)
                => ErrorCode.EligibleLeadersNotAvailable,
            _ => ErrorCode.None,
        };
        return TopicCalls.ResultOf(key.Topic, key.Partition, error, null);
    }

    private ValueTask<AdminResponse> List(AdminCall call)
    {
        IReadOnlyList<ReassignmentState> moves = [.. from topic in services.Image.Topics.InNameOrder
                                                     from partition in topic.Partitions
                                                     where partition.Value.IsReassigning
                                                     select new ReassignmentState(
                                                         topic.Name, partition.Key, partition.Value.Replicas,
                                                         partition.Value.AddingReplicas,
                                                         partition.Value.RemovingReplicas, partition.Value.Isr)];
        return new(AdminResponse.Ok(moves, AdminJson.Default.IReadOnlyListReassignmentState));
    }

    private async ValueTask<AdminResponse> ReassignAsync(AdminCall call)
    {
        ReassignBody body = await call.ReadAsync(AdminJson.Default.ReassignBody);
        if (!call.IsDryRun)
        {
            return Respond(await services.Topics.ReassignAsync(
                body.Moves.Select(move => (move.Topic, move.Partition, move.Replicas))));
        }

        MetadataImage image = services.Image;
        return Respond([.. body.Moves.Select(move => DryRunCheck(image, move))]);
    }

    private static PartitionOpResult DryRunCheck(MetadataImage image, MoveBody move)
    {
        PartitionRegistration? partition = image.Topics.Partition(move.Topic, move.Partition);
        (ErrorCode error, string? message) = (partition, move.Replicas) switch
        {
            (null, _) => (ErrorCode.UnknownTopicOrPartition, null),
            ({ IsReassigning: false }, null) => (ErrorCode.NoReassignmentInProgress, null),
            (_, { } replicas) when ManualAssignment.Check(image.Cluster, replicas) is { } wrong =>
                (ErrorCode.InvalidReplicaAssignment, wrong),
            _ => (ErrorCode.None, (string?)null),
        };
        return TopicCalls.ResultOf(move.Topic, move.Partition, error, message);
    }

    private async ValueTask<AdminResponse> UnregisterAsync(AdminCall call)
    {
        BrokerRegistration broker = V3.ClusterRoutes.Broker(call, services.Image);
        if (!broker.IsFenced)
        {
            throw AdminHttpException.BadRequest($"Broker {broker.Id} is alive: stop it first");
        }

        if (!call.IsDryRun)
        {
            UnregisterBrokerRequest request = new() { BrokerId = broker.Id };
            await services.Kafka.ChangeAsync(request, (UnregisterBrokerResponse response) =>
                (response.ErrorCode, response.ErrorMessage));
        }

        return AdminResponse.NoContent;
    }

    private static AdminResponse Respond(IReadOnlyList<PartitionOpResult> results) =>
        AdminResponse.Ok(results, AdminJson.Default.IReadOnlyListPartitionOpResult);
}
