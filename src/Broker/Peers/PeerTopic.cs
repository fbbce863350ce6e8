using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Peers;

/// <summary>A topic that the node itself writes and reads. Each call is one attempt at the leader that the image
/// names, and a read fails in any other leader epoch. A call without a response has NETWORK_EXCEPTION.</summary>
internal sealed class PeerTopic(BrokerRequests brokers, TopicImage image)
{
    public TopicImage Image => image;

    /// <summary>Appends a batch with acks=all.</summary>
    public async Task<ErrorCode> AppendAsync(int partition, ReadOnlyMemory<byte> batch)
    {
        var response = await brokers.SendAsync<ProduceResponse>(
            image.Partitions[partition].Leader, PeerMessages.Produce(image, partition, batch, brokers.Timeout));
        return response is { Responses: [{ PartitionResponses: [var result] }] }
            ? result.ErrorCode
            : FailureOf(partition);
    }

    /// <summary>Reads the batches from an offset, without waiting for new ones.</summary>
    public async Task<FetchResponse.PartitionData> ReadAsync(int partition, long offset, int maxBytes)
    {
        PartitionRegistration state = image.Partitions[partition];
        FetchRequest request = PeerMessages.Fetch(image, partition, offset, maxBytes, leaderEpoch: state.LeaderEpoch);
        return await brokers.FetchAsync(state.Leader, request) is { } response
            ? PeerMessages.DataOf(response)
            : new() { ErrorCode = FailureOf(partition) };
    }

    /// <param name="timestamp">See <see cref="PeerMessages.ListOffsets"/>.</param>
    public async Task<(ErrorCode Error, long Offset)> FindOffsetAsync(int partition, long timestamp)
    {
        PartitionRegistration state = image.Partitions[partition];
        var response = await brokers.SendAsync<ListOffsetsResponse>(
            state.Leader, PeerMessages.ListOffsets([(image.Name, partition)], timestamp, state.LeaderEpoch));
        return response is { Topics: [{ Partitions: [var found] }] }
            ? (found.ErrorCode, found.Offset)
            : (FailureOf(partition), -1);
    }

    private ErrorCode FailureOf(int partition) =>
        image.Partitions[partition].HasLeader ? ErrorCode.NetworkException : ErrorCode.LeaderNotAvailable;
}
