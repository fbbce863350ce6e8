using KRaftSharp.Log;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Placement;

/// <summary>Routes for each replica's local state: offsets, epochs and history.</summary>
internal sealed class ReplicaRoutes(AdminServices services)
{
    private const string Tail = "topics/{topic_name}/partitions/{partition_id}";

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", $"/v1/{Tail}/replicas", Right.DescribeReplicas,
            "Each replica's log start, high watermark, log end, epochs, role changes and truncations.",
            AllAsync)
        { Response = AdminJson.Default.IReadOnlyListReplicaState },
        new("GET", $"/v1/node/{Tail}", Right.DescribeReplicas, "This node's replica of a partition.", call => new(
            AdminResponse.Ok(
                Local(call.Route("topic_name"), call.RouteInt("partition_id"))
                    ?? throw AdminHttpException.NotFound("This node has no replica of this partition"),
                AdminJson.Default.ReplicaState)))
        { Response = AdminJson.Default.ReplicaState },
    ];

    private async ValueTask<AdminResponse> AllAsync(AdminCall call)
    {
        V3Scope scope = services.In(call);
        TopicImage topic = scope.Topic(services.Image);
        PartitionRegistration partition = scope.Partition(topic);
        int index = call.RouteInt("partition_id");
        string path = $"/v1/node/topics/{V3Scope.Escape(topic.Name)}/partitions/{index}";
        ReplicaState?[] states = await Task.WhenAll(partition.Replicas.Select(broker => broker switch
        {
            _ when broker == services.Node.Config.NodeId => Task.FromResult(Local(topic.Name, index)),
            _ when !services.Image.Cluster.IsActive(broker) => Task.FromResult<ReplicaState?>(null),
            _ => services.Peers.TryGetAsync(broker, path, AdminJson.Default.ReplicaState),
        }));
        IReadOnlyList<ReplicaState> all = [.. states.Zip(partition.Replicas, (state, broker) =>
            state ?? new ReplicaState(broker, null, null, null, null, null, [], []))];
        return AdminResponse.Ok(all, AdminJson.Default.IReadOnlyListReplicaState);
    }

    private ReplicaState? Local(string topic, int index)
    {
        if (services.Node.Replicas?.Get(new TopicPartition(topic, index)) is not { } partition)
        {
            return null;
        }

        PartitionLog log = partition.Log;
        return new ReplicaState(
            services.Node.Config.NodeId, partition.View.Role.ToString(), log.LogStartOffset, log.HighWatermark,
            log.LastStableOffset, log.LogEndOffset, log.Epochs.Entries, partition.Timeline.Events);
    }
}
