using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers;

/// <summary>Holds a Metadata response that names this broker as a leader until the broker has taken that role.
/// Otherwise the client's first request to a new topic fails, and with acks=0 its records are lost.</summary>
/// <param name="applied">Returns a task that completes when the replicas have the current image.</param>
internal sealed class NewLeaderDelay(IRequestHandler metadata, ReplicaManager replicas, Func<Task> applied)
    : IRequestHandler
{
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(3);

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        IApiMessage? response = await metadata.HandleAsync(context, request);
        if (applied() is { IsCompleted: false } pending && ((MetadataResponse)response!).Topics.Exists(IsStarting))
        {
            try
            {
                await pending.WaitAsync(MaxDelay, replicas.Time);
            }
            catch (TimeoutException)
            {
                // Thousands of new logs take longer. The client then retries, as it does with Kafka.
            }
        }

        return response;
    }

    private bool IsStarting(MetadataResponse.MetadataResponseTopic topic) => topic.Partitions.Exists(partition =>
        partition.LeaderId == replicas.Options.BrokerId
        && replicas.Get(new(topic.Name!, partition.PartitionIndex))?.View.IsLeader != true);
}
