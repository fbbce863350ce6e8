using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>One partition's part of a fetch response of another cluster.</summary>
/// <param name="LogStart">The log start offset, or -1 if the source does not tell it.</param>
internal readonly record struct ForeignResponse(ReadOnlyMemory<byte> Records, long HighWatermark, long LogStart = -1)
{
    public static ForeignResponse Of(FetchResponse.PartitionData data) =>
        new(data.Records ?? default, data.HighWatermark, data.LogStartOffset);
}
