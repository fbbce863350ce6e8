using System.Buffers.Binary;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>The requests in which one broker calls another on behalf of many clients.</summary>
/// <remarks>One WriteTxnMarkers can end the transactions of 120 producers in 120 partitions each. From a client, 14,400
/// entries would be greedy, but here a delay would hit producers that each asked for little. So these requests count
/// against no quota, and never wait in the paced lane. That holds only for a sender with the permission of a broker.
/// </remarks>
internal static class BrokerCalls
{
    /// <summary>Earlier versions of AddPartitionsToTxn come from producers (KIP-890).</summary>
    public const short FirstAddPartitionsVersion = 4;

    public static bool Include(ApiKey key, short version) => key switch
    {
        ApiKey.AddPartitionsToTxn => version >= FirstAddPartitionsVersion,
        ApiKey.WriteTxnMarkers => true,
        _ => key is >= ApiKey.InitializeShareGroupState and <= ApiKey.ReadShareGroupStateSummary,
    };

    /// <param name="frame">A request that is not decoded yet. It begins with its API key and its version.</param>
    public static bool Include(ReadOnlySpan<byte> frame) => frame.Length >= 2 * sizeof(short) && Include(
        (ApiKey)BinaryPrimitives.ReadInt16BigEndian(frame), BinaryPrimitives.ReadInt16BigEndian(frame[2..]));
}
