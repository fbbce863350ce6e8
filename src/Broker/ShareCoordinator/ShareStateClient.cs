using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.ShareCoordinator;

/// <summary>Calls the share coordinator for a partition's leader or a group's coordinator. It finds the broker that
/// keeps the share partition's state, which may be this one, and retries for up to 30 s while that coordinator is
/// unavailable.</summary>
internal sealed class ShareStateClient(
    ShareStateCoordinator local, BrokerRequests brokers, ShareStateClientOptions options)
    : IShareState, IDisposable
{
    private const short PlainVersion = 0;
    private const short WithCountVersion = 1;
    private const long TimeoutWithRetriesMs = 30_000;
    private const long FirstBackoffMs = 10;
    private const long MaxBackoffMs = 500;

    private volatile bool _isClosed;

    public Task<ShareStateResult> InitializeAsync(SharePartitionKey key, int stateEpoch, long startOffset) =>
        CallAsync<InitializeShareGroupStateResponse>(
            key, () => local.InitializeAsync(key, stateEpoch, startOffset),
            ShareStateMessages.Initialize(key, stateEpoch, startOffset), PlainVersion, ShareStateMessages.Read);

    public Task<ShareStateResult> ReadAsync(SharePartitionKey key, int leaderEpoch) =>
        CallAsync<ReadShareGroupStateResponse>(
            key, () => local.ReadAsync(key, leaderEpoch),
            ShareStateMessages.Read(key, leaderEpoch), PlainVersion, ShareStateMessages.Read);

    public Task<ShareStateResult> WriteAsync(SharePartitionKey key, StateWrite write) =>
        CallAsync<WriteShareGroupStateResponse>(
            key, () => local.WriteAsync(key, write),
            ShareStateMessages.Write(key, write), WithCountVersion, ShareStateMessages.Read);

    public Task<ShareStateResult> DeleteAsync(SharePartitionKey key) =>
        CallAsync<DeleteShareGroupStateResponse>(
            key, () => local.DeleteAsync(key),
            ShareStateMessages.Delete(key), PlainVersion, ShareStateMessages.Read);

    public Task<ShareStateResult> SummarizeAsync(SharePartitionKey key) =>
        CallAsync<ReadShareGroupStateSummaryResponse>(
            key, () => local.SummarizeAsync(key),
            ShareStateMessages.Summarize(key), WithCountVersion, ShareStateMessages.Read);

    /// <summary>Stops all retries.</summary>
    public void Dispose() => _isClosed = true;

    private async Task<ShareStateResult> CallAsync<TResponse>(
        SharePartitionKey key, Func<Task<ShareStateResult>> callLocal, IApiMessage request, short version,
        Func<TResponse, ShareStateResult?> read)
        where TResponse : class, IApiMessage
    {
        Backoff backoff = new(options.Time, FirstBackoffMs, MaxBackoffMs) { TimeoutMs = TimeoutWithRetriesMs };
        while (true)
        {
            ShareStateResult response;
            if (CoordinatorOf(key) is not { } broker)
            {
                response = ShareStateResult.Failed(ErrorCode.CoordinatorNotAvailable);
            }
            else
            {
                response = broker == options.BrokerId
                    ? await callLocal()
                    : await SendAsync(broker, request, version, read);
            }

            bool isRetriable =
                response.Error is ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress
                or ErrorCode.NotCoordinator or ErrorCode.NetworkException;
            if (!isRetriable || _isClosed || !await backoff.WaitAsync())
            {
                return response;
            }
        }
    }

    private async Task<ShareStateResult> SendAsync<TResponse>(
        int broker, IApiMessage request, short version, Func<TResponse, ShareStateResult?> read)
        where TResponse : class, IApiMessage =>
        await brokers.SendAsync<TResponse>(broker, request, version) is { } response
            ? read(response) ?? ShareStateResult.Failed(ErrorCode.UnknownServerError)
            : ShareStateResult.Failed(ErrorCode.NetworkException);

    /// <summary>Returns the id of the coordinating broker, or null while there is none.</summary>
    private int? CoordinatorOf(SharePartitionKey key)
    {
        MetadataImage image = options.Image();
        if (!image.Topics.TryGet(TopicNames.ShareGroupState, out TopicImage? topic))
        {
            options.CreateTopic();
            return null;
        }

        int index = key.CoordinatorPartition(topic.Partitions.Count);
        return topic.Partitions.TryGetValue(index, out PartitionRegistration? partition)
            && image.Cluster.Broker(partition.Leader) is { IsFenced: false }
                ? partition.Leader
                : null;
    }
}
