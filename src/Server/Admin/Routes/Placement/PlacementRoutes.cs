using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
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
            "Starts reassignments. An entry without replicas cancels the partition's reassignment. An entry with "
            + "current is rejected with 409 unless the partition has those replicas.", ReassignAsync)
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
            null or "preferred" => AdminMessages.Preferred,
            "unclean" => AdminMessages.Unclean,
            var other => throw AdminHttpException.BadRequest($"The type must be preferred or unclean, not {other}"),
        };
        MetadataImage image = services.Image;
        List<(string Topic, int Partition)> partitions = [.. body.Partitions is { } named
            ? named.Select(partition => (partition.Topic, partition.Partition))
            : from topic in image.Topics.InNameOrder
              from partition in topic.Partitions
              where type == AdminMessages.Preferred ? !partition.Value.HasPreferredLeader : !partition.Value.HasLeader
              select (topic.Name, partition.Key)];
        return Respond(await services.Topics.ElectAsync(type, partitions, call.IsDryRun));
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
        foreach (MoveBody move in body.Moves)
        {
            int[]? now = services.Image.Topics.Partition(move.Topic, move.Partition)?.Replicas;
            if (now is not null && move.Current?.SequenceEqual(now) == false)
            {
                throw AdminHttpException.Outdated(
                    $"{move.Topic}-{move.Partition} now has the replicas {string.Join(", ", now)}");
            }
        }

        return Respond(await services.Topics.ReassignAsync(
            body.Moves.Select(move => (move.Topic, move.Partition, move.Replicas)), call.IsDryRun));
    }

    private async ValueTask<AdminResponse> UnregisterAsync(AdminCall call)
    {
        BrokerRegistration broker = V3.ClusterRoutes.Broker(call, services.Image);
        if (!broker.IsFenced)
        {
            throw AdminHttpException.BadRequest($"Broker {broker.Id} is alive: stop it first");
        }

        Effect[] effects =
        [
            .. BrokerEffects.OfRemoval(
                broker.Id, isRunning: false,
                from topic in services.Image.Topics.InNameOrder
                from one in topic.Partitions
                select new ReplicaSet($"{topic.Name}-{one.Key}", one.Value.Replicas, one.Value.Isr)),
        ];
        call.ConfirmSeen(
            $"Broker {broker.Id} has run again, or its replicas have changed since the preview",
            [$"{broker.Epoch}", .. effects.Select(effect => effect.Text)]);
        call.Review(effects);
        await services.Kafka.ChangeAsync(
            new UnregisterBrokerRequest { BrokerId = broker.Id },
            (UnregisterBrokerResponse response) => (response.ErrorCode, response.ErrorMessage), call.IsDryRun);
        return AdminResponse.NoContent;
    }

    private static AdminResponse Respond(IReadOnlyList<PartitionOpResult> results) =>
        AdminResponse.Ok(results, AdminJson.Default.IReadOnlyListPartitionOpResult);
}
