using KRaftSharp.Client;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Tiering.Stores;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>The route for the tiered storage of a topic.</summary>
internal sealed class TieringRoutes(AdminServices services)
{
    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/topics/{topic_name}/tiering", Right.DescribeTopic,
            "The local size, the remote size and the upload lag of each partition, from its leader.", DescribeAsync)
        { Response = UsageJson.Default.TopicTiering },
    ];

    private async ValueTask<AdminResponse> DescribeAsync(AdminCall call)
    {
        MetadataImage image = services.Image;
        TopicImage topic = services.In(call).Topic(image);
        LogOptions log = services.Effective.LogOptionsOf(image.Configs, topic.Name);
        TopicTieringOptions? tiering = log.Tiering;
        Dictionary<TopicPartition, TierSizes> sizes =
            tiering is null ? [] : await TierCalls.DescribeAsync(services.Kafka, call.Caller, topic.Name);

        // An error can name the store's address, so it is shown only to a caller who may describe the cluster.
        bool showsErrors = call.Caller.Allows(AclOperation.Describe);
        List<PartitionTiering> partitions = [];
        for (int index = 0; tiering is not null && index < topic.Partitions.Count; index++)
        {
            TierSizes? one = sizes.GetValueOrDefault(new TopicPartition(topic.Name, index));
            partitions.Add(new PartitionTiering(
                index, topic.Partitions[index] is { HasLeader: true } state ? state.Leader : null, one?.LocalBytes,
                one?.RemoteBytes, one?.UploadLagBytes, showsErrors ? one?.Error : null));
        }

        StoreState? store = services.Store?.State();
        bool isFailing = store?.Fault > StoreFault.Stalled || sizes.Values.Any(one => one.Error is not null);
        TieringLimits? limits =
            tiering is not null && call.Caller.Allows(AclOperation.DescribeConfigs, AclResourceType.Topic, topic.Name)
                ? new(
                    tiering.LocalRetentionMs, tiering.LocalRetentionBytes, log.SegmentMs, log.RollBytes,
                    tiering.CopyLagMs, tiering.CopyLagBytes)
                : null;
        return AdminResponse.Ok(
            new TopicTiering(
                services.Node.Config.GetBool(TieringKeys.Enable), tiering is not null,
                tiering is { IsCopyDisabled: false }, [.. partitions], isFailing, showsErrors ? store?.Name : null,
                limits),
            UsageJson.Default.TopicTiering);
    }
}
