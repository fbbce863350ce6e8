using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.State;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Mirror.Comparing;

/// <summary>Reads a partition of this cluster from its leader, and so sees what a consumer would.</summary>
internal sealed class OwnLog(Uuid topicId, int index, BrokerConnections peers) : ILogReads
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public string Name => "this cluster";

    private TopicImage Topic => peers.Image.Topics.ById.GetValueOrDefault(topicId)
        ?? throw new MirrorException(ErrorCode.InconsistentTopicId, "the topic was deleted here");

    public async Task<long> FindOffsetAsync(long timestamp)
    {
        ListOffsetsRequest request = PeerMessages.ListOffsets([(Topic.Name, index)], timestamp);
        request.IsolationLevel = 1;
        using RpcResult result = await SendAsync(request);
        (_, _, ErrorCode error, long offset) = PeerMessages.OffsetsOf((ListOffsetsResponse?)result.Response).First();
        return error == ErrorCode.None ? offset : throw FetchedPart.Refusal(Name, error);
    }

    public async Task<FetchedPart> FetchAsync(long offset, bool onlyCommitted)
    {
        FetchRequest request = PeerMessages.Fetch(Topic, index, offset, ForeignLog.MaxFetchBytes, onlyCommitted);
        (request.MinBytes, request.MaxWaitMs) = (1, ForeignLog.MaxFetchWaitMs);
        return FetchedPart.Of(await SendAsync(request), Name);
    }

    private async Task<RpcResult> SendAsync(IApiMessage request)
    {
        RpcResult? result = peers.ChannelTo(Topic.Partitions[index].Leader, "mirror-verify") is { } channel
            ? await channel.SendAsync(request, short.MaxValue, Timeout)
            : null;
        await peers.OtherThread;
        if (result?.Response is not null)
        {
            return result;
        }

        result?.Dispose();
        throw new MirrorException(ErrorCode.LeaderNotAvailable, "the partition has no leader here that responds");
    }
}
