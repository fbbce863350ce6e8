using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Placement;

/// <summary>Routes for the reassignment throttle (KIP-73). They use the same configs as kafka-reassign-partitions: a
/// rate per broker and a replica list per topic.</summary>
internal sealed class ThrottleRoutes(AdminServices services)
{
    private const string Path = "/v1/reassignments/throttle";
    private const string LeaderRate = "leader.replication.throttled.rate";
    private const string FollowerRate = "follower.replication.throttled.rate";
    private const string LeaderReplicas = "leader.replication.throttled.replicas";
    private const string FollowerReplicas = "follower.replication.throttled.replicas";

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", Path, Right.DescribeClusterConfigs, "The reassignment throttles.", Get)
        { Response = AdminJson.Default.ThrottleData },
        new("PUT", Path, Right.AlterClusterConfigs, "Throttles the reassignments in progress on every broker.",
            SetAsync)
        {
            Body = AdminJson.Default.ThrottleBody,
            Response = AdminJson.Default.ThrottleData,
            Query = [AdminQuery.DryRun],
        },
        new("DELETE", Path, Right.AlterClusterConfigs, "Removes all reassignment throttles.", ClearAsync)
        { Response = AdminJson.Default.ThrottleData, Query = [AdminQuery.DryRun] },
    ];

    private ValueTask<AdminResponse> Get(AdminCall call)
    {
        MetadataImage image = services.Image;
        return new(Respond(
            image.Cluster.Brokers.Keys.Select(id => new BrokerThrottle(
                id, Rate(image, id, LeaderRate), Rate(image, id, FollowerRate))),
            call.Caller.VisibleTopics(image, AclOperation.DescribeConfigs).Select(topic => new TopicThrottle(
                topic.Name, Value(image, ConfigResource.Topic(topic.Name), LeaderReplicas),
                Value(image, ConfigResource.Topic(topic.Name), FollowerReplicas)))));
    }

    private async ValueTask<AdminResponse> SetAsync(AdminCall call)
    {
        ThrottleBody body = await call.ReadAsync(AdminJson.Default.ThrottleBody);
        if (body.BytesPerSecond < 1)
        {
            throw AdminHttpException.BadRequest("bytes_per_second must be at least 1");
        }

        MetadataImage image = services.Image;
        List<TopicThrottle> topics = [.. image.Topics.InNameOrder
            .Where(topic => topic.Partitions.Values.Any(partition => partition.IsReassigning))
            .Select(Throttle)];
        string rate = $"{body.BytesPerSecond}";
        await AlterAsync(
            call, image, [new ConfigValueUpdate(LeaderRate, rate), new ConfigValueUpdate(FollowerRate, rate)], topics);
        return Respond(
            image.Cluster.Brokers.Keys.Where(image.Cluster.IsActive).Select(id =>
                new BrokerThrottle(id, body.BytesPerSecond, body.BytesPerSecond)), topics);
    }

    private async ValueTask<AdminResponse> ClearAsync(AdminCall call)
    {
        MetadataImage image = services.Image;
        IEnumerable<TopicThrottle> topics = image.Topics.InNameOrder
            .Where(topic => Value(image, ConfigResource.Topic(topic.Name), LeaderReplicas) is not null
                || Value(image, ConfigResource.Topic(topic.Name), FollowerReplicas) is not null)
            .Select(topic => new TopicThrottle(topic.Name, null, null));
        await AlterAsync(
            call, image, [new ConfigValueUpdate(LeaderRate, null), new ConfigValueUpdate(FollowerRate, null)],
            [.. topics]);
        return Respond([], []);
    }

    private async Task AlterAsync(
        AdminCall call, MetadataImage image, ConfigValueUpdate[] rates, IReadOnlyList<TopicThrottle> topics)
    {
        // Skip stopped brokers. They move no data, and a broker must validate its own configs.
        foreach (int broker in image.Cluster.Brokers.Keys.Where(image.Cluster.IsActive))
        {
            await services.Configs.AlterAsync(ConfigResourceType.Broker, $"{broker}", rates, call.IsDryRun);
        }

        foreach (TopicThrottle topic in topics)
        {
            await services.Configs.AlterAsync(
                ConfigResourceType.Topic, topic.Topic,
                [
                    new ConfigValueUpdate(LeaderReplicas, topic.LeaderReplicas),
                    new ConfigValueUpdate(FollowerReplicas, topic.FollowerReplicas),
                ],
                call.IsDryRun);
        }
    }

    /// <summary>Throttles the existing replicas as leaders and the new replicas as followers.</summary>
    private static TopicThrottle Throttle(TopicImage topic)
    {
        var moves = topic.Partitions.Where(partition => partition.Value.IsReassigning).ToList();
        return new TopicThrottle(
            topic.Name,
            string.Join(',', moves.SelectMany(move => move.Value.Replicas
                .Except(move.Value.AddingReplicas).Select(id => $"{move.Key}:{id}"))),
            string.Join(',', moves.SelectMany(move => move.Value.AddingReplicas.Select(id => $"{move.Key}:{id}"))));
    }

    private static long? Rate(MetadataImage image, int broker, string key) =>
        Value(image, ConfigResource.Broker(broker), key) is { } text
        && ConfigValue.TryParse(BrokerConfigs.Dynamic[key], text, out object? rate, out _)
            ? (long?)rate
            : null;

    private static string? Value(MetadataImage image, ConfigResource resource, string key) =>
        image.Configs.For(resource).GetValueOrDefault(key);

    private static AdminResponse Respond(IEnumerable<BrokerThrottle> brokers, IEnumerable<TopicThrottle> topics) =>
        AdminResponse.Ok(
            new ThrottleData(
                [.. brokers.Where(broker => broker.LeaderBytesPerSecond is not null
                    || broker.FollowerBytesPerSecond is not null)],
                [.. topics.Where(topic => topic.LeaderReplicas is not null || topic.FollowerReplicas is not null)]),
            AdminJson.Default.ThrottleData);
}
