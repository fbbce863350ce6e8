using KRaftSharp.Operations;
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
                id, Rate(image, id, ReassignmentThrottle.LeaderRate),
                Rate(image, id, ReassignmentThrottle.FollowerRate))),
            Throttled(image, call.Caller.VisibleTopics(image, AclOperation.DescribeConfigs))));
    }

    private async ValueTask<AdminResponse> SetAsync(AdminCall call)
    {
        long rate = (await call.ReadAsync(AdminJson.Default.ThrottleBody)).BytesPerSecond;
        if (rate < 1)
        {
            throw AdminHttpException.BadRequest("bytes_per_second must be at least 1");
        }

        MetadataImage image = services.Image;
        List<TopicThrottle> topics = [];
        int[] brokers = await SetRateAsync(call, image, rate);
        foreach (TopicImage topic in image.Topics.InNameOrder)
        {
            ThrottledMove[] moves = [.. topic.Partitions.Where(one => one.Value.IsReassigning)
                .Select(one => new ThrottledMove(one.Key, one.Value.Replicas, one.Value.AddingReplicas))];
            if (moves.Length > 0)
            {
                var configs = ReassignmentThrottle.OfTopic(moves);
                await AlterAsync(call, ConfigResourceType.Topic, topic.Name, configs);
                topics.Add(Show(topic.Name, configs.ToDictionary().GetValueOrDefault));
            }
        }

        return Respond(brokers.Select(id => new BrokerThrottle(id, rate, rate)), topics);
    }

    private async ValueTask<AdminResponse> ClearAsync(AdminCall call)
    {
        MetadataImage image = services.Image;
        await SetRateAsync(call, image, rate: null);
        foreach (TopicThrottle topic in Throttled(image, image.Topics.InNameOrder))
        {
            await AlterAsync(call, ConfigResourceType.Topic, topic.Topic, ReassignmentThrottle.OfTopic([]));
        }

        return Respond([], []);
    }

    private async Task<int[]> SetRateAsync(AdminCall call, MetadataImage image, long? rate)
    {
        // Skip stopped brokers. They move no data, and a broker must validate its own configs.
        int[] brokers = [.. image.Cluster.Brokers.Keys.Where(image.Cluster.IsActive)];
        foreach (int broker in brokers)
        {
            await AlterAsync(call, ConfigResourceType.Broker, $"{broker}", ReassignmentThrottle.OfBroker(rate));
        }

        return brokers;
    }

    private Task AlterAsync(AdminCall call, ConfigResourceType type, string name, (string Key, string? Value)[] all) =>
        services.Configs.AlterAsync(
            type, name, all.Select(one => new ConfigValueUpdate(one.Key, one.Value)), call.IsDryRun);

    private static IEnumerable<TopicThrottle> Throttled(MetadataImage image, IEnumerable<TopicImage> topics) => topics
        .Select(topic => Show(topic.Name, key => Value(image, ConfigResource.Topic(topic.Name), key)))
        .Where(topic => topic.LeaderReplicas is not null || topic.FollowerReplicas is not null);

    private static TopicThrottle Show(string topic, Func<string, string?> config) =>
        new(topic, config(ReassignmentThrottle.LeaderReplicas), config(ReassignmentThrottle.FollowerReplicas));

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
                [.. topics]),
            AdminJson.Default.ThrottleData);
}
