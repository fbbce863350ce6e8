using KRaftSharp.Broker.Coordination;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.ShareCoordinator;

/// <summary>The entry to the share coordinator, which stores how far each share group has got in each partition. It
/// routes a request to the <see cref="ShareStateShard"/> that keeps the share partition. Any thread.</summary>
internal sealed class ShareStateCoordinator(
    CoordinatorRuntime<ShareStateShard> runtime, int configuredPartitions, Func<MetadataImage> image)
    : IMetadataSubscriber
{
    public CoordinatorRuntime<ShareStateShard> Runtime => runtime;

    public Task<ShareStateResult> InitializeAsync(SharePartitionKey key, int stateEpoch, long startOffset) =>
        Run(key, "initialize", (shard, deferred) => shard.Initialize(key, stateEpoch, startOffset, deferred));

    public Task<ShareStateResult> ReadAsync(SharePartitionKey key, int leaderEpoch) =>
        Run(key, "read", (shard, deferred) => shard.Read(key, leaderEpoch, deferred));

    public Task<ShareStateResult> WriteAsync(SharePartitionKey key, StateWrite write) =>
        Run(key, "write", (shard, deferred) => shard.Write(key, write, deferred));

    public Task<ShareStateResult> DeleteAsync(SharePartitionKey key) =>
        Run(key, "delete", (shard, deferred) => shard.Delete(key, deferred));

    public Task<ShareStateResult> SummarizeAsync(SharePartitionKey key) =>
        Run(key, "read", (shard, deferred) => shard.Summarize(key, deferred));

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (delta.Topics.Deleted.Count > 0)
        {
            HashSet<Uuid> deleted = [.. delta.Topics.Deleted.Values.Select(topic => topic.Id)];
            runtime.RunOnAll(shard => shard.RemoveTopics(deleted));
        }
    }

    private async Task<ShareStateResult> Run(
        SharePartitionKey key, string verb,
        Func<ShareStateShard, DeferredResponse<ShareStateResult>, CoordinatorDecision> operation)
    {
        int count = image().Topics.TryGet(TopicNames.ShareGroupState, out TopicImage? topic)
            ? topic.Partitions.Count
            : configuredPartitions;
        CoordinatorResult<ShareStateResult> result = await runtime.Run(key.CoordinatorPartition(count), operation);
        if (result.Value is { } response)
        {
            return response;
        }

        ErrorCode error = AppendErrors.ForClients(result.Error);
        return new ShareStateResult(error, $"Unable to {verb} share group state: {ErrorCodes.KafkaMessage(error)}");
    }
}
