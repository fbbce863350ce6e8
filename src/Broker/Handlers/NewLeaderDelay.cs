using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers;

/// <summary>Holds a Metadata response that names this broker as a leader until the broker has taken that role.
/// Otherwise the client's first request to a new topic fails, and with acks=0 its records are lost.</summary>
/// <param name="applied">Returns a task that completes when the replicas have the current image.</param>
internal sealed class NewLeaderDelay(
    IRequestHandler metadata, int nodeId, Func<TopicPartition, bool> leads, Func<Task> applied, TimeProvider time)
    : IRequestHandler
{
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(3);

    // Most clients that list all topics do not want the new one, so a slow disk must not hold them.
    private static readonly TimeSpan MaxListingDelay = TimeSpan.FromMilliseconds(50);

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        IApiMessage? response = await metadata.HandleAsync(context, request);
        if (applied() is { IsCompleted: false } pending && ((MetadataResponse)response!).Topics.Exists(IsStarting))
        {
            try
            {
                bool isListing = ((MetadataRequest)request).Topics is null or [];
                await pending.WaitAsync(isListing ? MaxListingDelay : MaxDelay, time);
            }
            catch (TimeoutException)
            {
                // Thousands of new logs take longer. The client then retries, as it does with Kafka.
            }
        }

        return response;
    }

    private bool IsStarting(MetadataResponse.MetadataResponseTopic topic) => topic.Partitions.Exists(partition =>
        partition.LeaderId == nodeId && !leads(new(topic.Name!, partition.PartitionIndex)));
}
