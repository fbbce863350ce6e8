using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Watching.Changes;
using KRaftSharp.Client;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;
using TopicPartition = KRaftSharp.Protocol.Topics.TopicPartition;

namespace KRaftSharp.Server.Balancing;

/// <summary>The cluster as a node sees it. It reads the node's metadata, and hands changes directly to the node's
/// controller, so that none can arrive after another node has become the active one.</summary>
/// <param name="mayChange">Returns false once the caller must make no further change.</param>
internal sealed class NodeCluster(KafkaNode node, BalanceBoard board, Func<bool> mayChange) : IBalanceCluster
{
    private static readonly Actor Balancer = new(null, null, BalanceConfigs.ClientId);

    private const long ReportPollMs = 100;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public static BrokerRequests RequestsOf(KafkaNode node) => new(node.Peers, "balance", Timeout);

    /// <summary>Returns the registered brokers.</summary>
    public static PlacementBroker[] BrokersOf(MetadataImage image) =>
        [.. image.Cluster.Brokers.Values.Select(broker => new PlacementBroker(
            broker.Id, broker.Rack, !broker.IsActive, IsCordoned(image, broker)))];

    /// <summary>True also before the broker has reported its cordon.</summary>
    public static bool IsCordoned(MetadataImage image, BrokerRegistration broker) =>
        !broker.TakesReplicas || image.Configs.Written(ConfigResource.Broker(broker.Id))
            .GetValueOrDefault(BalanceConfigs.Cordon) == BalanceConfigs.AllDirs;

    public Task<ClusterState> DescribeAsync(IReadOnlyCollection<string>? topics)
    {
        MetadataImage image = node.Image;
        ClusterState state = new(BrokersOf(image), [], []);
        HashSet<string>? wanted = topics?.ToHashSet(StringComparer.Ordinal);
        foreach (TopicImage topic in image.Topics.InNameOrder)
        {
            bool isWanted = wanted?.Contains(topic.Name) ?? true;
            foreach ((int index, PartitionRegistration one) in topic.Partitions)
            {
                TopicPartition id = new(topic.Name, index);
                if (isWanted)
                {
                    int[] offline = one.OfflineReplicas(image.Cluster);
                    state.Partitions[id] = new(id, one.Replicas, one.Isr, one.Leader, offline);
                }

                if (one.IsReassigning)
                {
                    state.Reassignments[id] = new(id, one.Replicas, one.AddingReplicas, one.RemovingReplicas);
                }
            }
        }

        return Task.FromResult(state);
    }

    public async Task<BrokerDisks> DescribeDirsAsync(int broker, IReadOnlyCollection<TopicPartition>? partitions)
    {
        // For a new plan, wait for the broker's next report. The present one may be from before the end of a move, and
        // would then lack the bytes of the moved replica.
        BrokerDisks? earlier = partitions is null ? board.ReportOf(broker) : null;
        while (earlier is not null && ReferenceEquals(board.ReportOf(broker), earlier))
        {
            await node.Environment.Time.DelayAsync(ReportPollMs);
        }

        if (board.ReportOf(broker) is { } report)
        {
            return report;
        }

        int maxPercent = board.Options.DiskMaxPercent;
        BrokerDisks? disks = await RequestsOf(node).SendAsync(
            broker, BrokerDisks.Request(partitions),
            (DescribeLogDirsResponse? dirs) => dirs is null ? null : BrokerDisks.Of(dirs, maxPercent));
        return disks ?? throw new KafkaException(
            ErrorCode.NetworkException, $"broker {broker} has not reported the sizes of its replicas");
    }

    public Task<IReadOnlyDictionary<string, string?>?> DescribeConfigsAsync(ConfigResource resource) =>
        Task.FromResult<IReadOnlyDictionary<string, string?>?>(node.Image.Configs.Written(resource)!);

    public async Task<IApiMessage> ChangeAsync(IApiMessage request, int? broker = null)
    {
        if (!mayChange() || node.Controller?.Controller is not { } controller)
        {
            throw new OperationCanceledException();
        }

        PendingChanges? pending = node.Watching.Changes.Begin(request, Balancer.Client);
        IApiMessage response = await controller.HandleAsync(new(request.HighestVersion, -1), request);
        pending?.End(response, Balancer);
        await node.Environment.OtherThread;

        // Wait until this node's metadata has the change, because the balancer's next step reads it from there.
        long end = controller.CommittedEndOffset;
        await node.WaitForOffsetAsync(end, Timeout);
        await node.Environment.OtherThread;
        return node.Image.Provenance.EndOffset >= end
            ? response
            : throw new KafkaException(ErrorCode.RequestTimedOut, "the metadata of this node lags");
    }
}
