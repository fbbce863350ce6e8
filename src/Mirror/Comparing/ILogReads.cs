using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Mirror.Comparing;

/// <summary>A consumer's requests to the leader of one partition. Each is one attempt, and throws
/// <see cref="MirrorException"/> if it fails. INCONSISTENT_TOPIC_ID means that the topic is gone for good.</summary>
internal interface ILogReads
{
    /// <summary>The cluster in a sentence, such as "the source".</summary>
    string Name { get; }

    /// <param name="timestamp">The constant for the log start, or that for the last stable offset.</param>
    Task<long> FindOffsetAsync(long timestamp);

    Task<FetchedPart> FetchAsync(long offset, bool onlyCommitted);
}

/// <summary>One partition's part of a response, with the owner of its bytes.</summary>
/// <param name="Data">Its only error is OFFSET_OUT_OF_RANGE.</param>
internal sealed record FetchedPart(FetchResponse.PartitionData Data, IDisposable Buffer) : IDisposable
{
    /// <exception cref="MirrorException">The response has another error.</exception>
    public static FetchedPart Of(RpcResult result, string cluster)
    {
        FetchResponse.PartitionData data = PeerMessages.DataOf((FetchResponse)result.Response!);
        if (data.ErrorCode is ErrorCode.None or ErrorCode.OffsetOutOfRange)
        {
            return new(data, result);
        }

        result.Dispose();
        throw Refusal(cluster, data.ErrorCode);
    }

    public static MirrorException Refusal(string cluster, ErrorCode error) =>
        new(error, $"{cluster} has responded with {ErrorCodes.KafkaName(error)}");

    public void Dispose() => Buffer.Dispose();
}
