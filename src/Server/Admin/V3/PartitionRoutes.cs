using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.V3;

/// <summary>Routes for partitions, replicas and ongoing reassignments.</summary>
internal sealed class PartitionRoutes(AdminServices services)
{
    private const string Partitions = V3Scope.Root + "/topics/{topic_name}/partitions";
    private const string One = Partitions + "/{partition_id}";

    private static readonly AdminQuery[] Paging = [AdminQuery.PageSize, AdminQuery.PageToken];

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", Partitions, Right.DescribeTopic, "The partitions of a topic.", List)
        { Response = AdminJson.Default.V3ListPartitionData, Query = Paging },
        new("GET", One, Right.DescribeTopic, "A partition.", Get) { Response = AdminJson.Default.PartitionData },
        new("GET", One + "/replicas", Right.DescribeTopic, "The replicas of a partition.", Replicas)
        { Response = AdminJson.Default.V3ListReplicaData, Query = Paging },
        new("GET", One + "/replicas/{broker_id}", Right.DescribeTopic, "A replica.", OneReplica)
        { Response = AdminJson.Default.ReplicaData },
        new("GET", One + "/reassignment", Right.DescribeCluster, "The reassignment of a partition.", Reassignment)
        { Response = AdminJson.Default.ReassignmentData },
        new("GET", Partitions + "/-/reassignment", Right.DescribeCluster, "A topic's reassignments.",
            ReassignmentsOfTopic)
        { Response = AdminJson.Default.V3ListReassignmentData, Query = Paging },
        new("GET", V3Scope.Root + "/topics/-/partitions/-/reassignment", Right.DescribeCluster, "All reassignments.",
            Reassignments)
        { Response = AdminJson.Default.V3ListReassignmentData, Query = Paging },
    ];

    internal static ReplicaData Replica(
        V3Scope scope, string topic, int partition, PartitionRegistration state, int broker)
    {
        string path = $"{PathOf(topic, partition)}/replicas/{broker}";
        return new ReplicaData(
            scope.Metadata(path, "topic", topic, "partition", $"{partition}", "replica", $"{broker}"),
            scope.ClusterId, topic, partition, broker, state.Leader == broker, state.Isr.Contains(broker),
            scope.Related($"brokers/{broker}"));
    }

    private ValueTask<AdminResponse> List(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        TopicImage topic = scope.Topic(services.Image);
        return new(scope.List(
            "KafkaPartitionList", topic.Partitions, partition => V3Scope.Sortable(partition.Key),
            partition => View(scope, topic.Name, partition.Key, partition.Value),
            AdminJson.Default.V3ListPartitionData));
    }

    private ValueTask<AdminResponse> Get(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        TopicImage topic = scope.Topic(services.Image);
        PartitionRegistration state = scope.Partition(topic);
        return new(AdminResponse.Ok(
            View(scope, topic.Name, call.RouteInt("partition_id"), state), AdminJson.Default.PartitionData));
    }

    private ValueTask<AdminResponse> Replicas(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        TopicImage topic = scope.Topic(services.Image);
        PartitionRegistration state = scope.Partition(topic);
        return new(scope.List(
            "KafkaReplicaList", state.Replicas, V3Scope.Sortable,
            broker => Replica(scope, topic.Name, call.RouteInt("partition_id"), state, broker),
            AdminJson.Default.V3ListReplicaData));
    }

    private ValueTask<AdminResponse> OneReplica(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        TopicImage topic = scope.Topic(services.Image);
        PartitionRegistration state = scope.Partition(topic);
        int broker = call.RouteInt("broker_id");
        return state.Replicas.Contains(broker)
            ? new(AdminResponse.Ok(
                Replica(scope, topic.Name, call.RouteInt("partition_id"), state, broker),
                AdminJson.Default.ReplicaData))
            : throw AdminHttpException.NotFound($"Broker {broker} has no replica of this partition");
    }

    private ValueTask<AdminResponse> Reassignment(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        TopicImage topic = scope.Topic(services.Image);
        PartitionRegistration state = scope.Partition(topic);
        return state.IsReassigning
            ? new(AdminResponse.Ok(
                View(scope, (topic.Name, call.RouteInt("partition_id"), state)), AdminJson.Default.ReassignmentData))
            : throw AdminHttpException.NotFound("This partition has no reassignment in progress");
    }

    private ValueTask<AdminResponse> ReassignmentsOfTopic(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        return Reassignments(scope, [scope.Topic(services.Image)]);
    }

    private ValueTask<AdminResponse> Reassignments(AdminCall call) =>
        Reassignments(services.Scope(call), services.Image.Topics.InNameOrder);

    private static ValueTask<AdminResponse> Reassignments(V3Scope scope, IEnumerable<TopicImage> topics)
    {
        var moves = from topic in topics
                    from partition in topic.Partitions
                    where partition.Value.IsReassigning
                    select (Topic: topic.Name, Id: partition.Key, State: partition.Value);
        return new(scope.List(
            "KafkaReassignmentList", moves, move => $"{move.Topic}/{V3Scope.Sortable(move.Id)}",
            move => View(scope, move), AdminJson.Default.V3ListReassignmentData));
    }

    private static PartitionData View(V3Scope scope, string topic, int partition, PartitionRegistration state)
    {
        string path = PathOf(topic, partition);
        return new PartitionData(
            scope.Metadata(path, "topic", topic, "partition", $"{partition}"), scope.ClusterId, topic, partition,
            state.HasLeader ? scope.Related($"{path}/replicas/{state.Leader}") : null,
            scope.Related($"{path}/replicas"), scope.Related($"{path}/reassignment"));
    }

    private static ReassignmentData View(
        V3Scope scope, (string Topic, int Id, PartitionRegistration State) move)
    {
        string path = PathOf(move.Topic, move.Id);
        return new ReassignmentData(
            scope.Metadata(
                $"{path}/reassignment", "topic", move.Topic, "partition", $"{move.Id}", "reassignment", "-"),
            scope.ClusterId, move.Topic, move.Id, move.State.AddingReplicas, move.State.RemovingReplicas,
            scope.Related($"{path}/replicas"));
    }

    private static string PathOf(string topic, int partition) =>
        $"topics/{V3Scope.Escape(topic)}/partitions/{partition}";
}
