using KRaftSharp.Broker.Events;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Balancing;

namespace KRaftSharp.Server.Admin.Routes.Placement;

/// <summary>The route that moves all replicas off a broker.</summary>
internal sealed class DrainRoutes(AdminServices services)
{
    public IEnumerable<AdminRoute> Routes =>
    [
        new("POST", "/v1/brokers/{broker_id}:drain", Right.AlterCluster,
            "Moves all replicas off a broker to decommission it, balancing racks and replica counts. "
            + "/v1/reassignments shows the progress. A dry run returns the plan.", DrainAsync)
        { Response = AdminJson.Default.IReadOnlyListDrainMove, Query = [AdminQuery.DryRun] },
    ];

    private async ValueTask<AdminResponse> DrainAsync(AdminCall call)
    {
        MetadataImage image = services.Image;
        int broker = V3.ClusterRoutes.Broker(call, image).Id;
        IReadOnlyList<DrainMove> plan = Plan(image, broker);
        if (services.Balancer.Board.Options.IsEnabled && image.Cluster.IsActive(broker)
            && plan.All(move => move.To is not null))
        {
            // Cordon the broker, because the automatic balancer would otherwise fill it with replicas again.
            await services.Configs.AlterAsync(
                ConfigResourceType.Broker, $"{broker}", [new(BalanceConfigs.Cordon, BalanceConfigs.AllDirs)],
                call.IsDryRun);
        }

        if (plan.Any(move => move.To is not null))
        {
            IReadOnlyList<PartitionOpResult> results = await services.Topics.ReassignAsync(
                plan.Where(move => move.To is not null).Select(move => (move.Topic, move.Partition, move.To)),
                call.IsDryRun);
            var errors = results.Where(result => result.ErrorCode != 0)
                .ToDictionary(result => (result.Topic, result.Partition), result => result.Message);
            plan = [.. plan.Select(move =>
                errors.TryGetValue((move.Topic, move.Partition), out string? error)
                    ? move with { Error = error }
                    : move)];
        }

        HttpChange.Current?.Done = new(EventKinds.Change, $"broker {broker}", "was asked to give up all its replicas");
        return AdminResponse.Ok(plan, AdminJson.Default.IReadOnlyListDrainMove);
    }

    private static List<DrainMove> Plan(MetadataImage image, int broker)
    {
        var partitions = (from topic in image.Topics.InNameOrder
                          from partition in topic.Partitions
                          select (Key: (Topic: topic.Name, Id: partition.Key), State: partition.Value)).ToList();
        // A partition that is being reassigned must not be moved again. Hide its replica on the drained broker from the
        // planner, so that it counts only as load of the other brokers.
        var plan = Planner.Plan(
            NodeCluster.BrokersOf(image),
            partitions.ToDictionary(one => one.Key, IReadOnlyList<int> (one) =>
                [.. one.State.Replicas.Where(id => id != broker || !one.State.IsReassigning)]),
            new Goal(Drained: broker));
        List<DrainMove> moves = [];
        foreach ((var key, PartitionRegistration state) in partitions.Where(one => one.State.Replicas.Contains(broker)))
        {
            IReadOnlyList<int>? to = state.IsReassigning ? null : plan.GetValueOrDefault(key);
            string reason = state.IsReassigning
                ? "A reassignment is already in progress"
                : "Every available broker already has a replica";
            moves.Add(new DrainMove(key.Topic, key.Id, state.Replicas, to, to is null ? reason : null));
        }

        return moves;
    }
}
