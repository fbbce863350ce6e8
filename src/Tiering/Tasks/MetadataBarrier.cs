using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Controller.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Metadata.Loading;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>Proves that this node's metadata is current, before the absence of a topic or a config deletes records.
/// </summary>
/// <remarks>A broker that is behind, or that follows a deposed controller, can lack a topic that exists, and would take
/// the topic's objects for garbage. So the barrier first waits until a controller without a majority must have
/// resigned. It then asks the active controller for the end of its log, and waits until this node has replayed the
/// metadata up to there. See docs/internals/tiering.md.</remarks>
/// <param name="fetchTimeoutMs">controller.quorum.fetch.timeout.ms.</param>
internal sealed class MetadataBarrier(
    ControllerChannel controller, MetadataLoader loader, TimeProvider time, long fetchTimeoutMs)
{
    private const short Version = 2;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Returns an image with everything that was committed before this call.</summary>
    /// <exception cref="ObjectStoreException">The controller did not respond, or this node is behind.</exception>
    public async Task<MetadataImage> PassAsync()
    {
        // A quorum leader without a majority resigns within this time. So the leader that responds after the wait has
        // had a majority at some time after this call began.
        await time.DelayAsync(2 * fetchTimeoutMs);
        DescribeQuorumRequest request = new()
        {
            Topics = [new() { TopicName = TopicNameRules.ClusterMetadata, Partitions = [new()] }],
        };
        using RpcResult result = await controller.SendAsync(request, Version, Timeout);
        var response = result.Response as DescribeQuorumResponse;
        if (response is not { Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None } quorum] }] })
        {
            throw Failure(response?.ErrorCode == ErrorCode.ClusterAuthorizationFailed
                ? "this node may not describe the quorum. Add its principal to super.users"
                : "the controller does not respond");
        }

        // Wait for the leader's log end and not for its high watermark, because a new leader's high watermark can be
        // behind that of the former leader.
        long end = quorum.CurrentVoters.Find(voter => voter.ReplicaId == quorum.LeaderId)?.LogEndOffset
            ?? long.MaxValue;
        await loader.WaitForOffsetAsync(end, Timeout);
        return loader.Current is var image && image.Provenance.EndOffset >= end
            ? image
            : throw Failure("this node is behind the controller");
    }

    private static ObjectStoreException Failure(string reason) =>
        new(ObjectStoreError.Unavailable, $"Cannot confirm the metadata: {reason}");
}
