using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>The amount of records in a fetch response.</summary>
/// <param name="Partitions">The number of partitions with records.</param>
/// <param name="LargestBytes">The most bytes of one partition.</param>
internal readonly record struct ResponseSize(int Partitions, long Bytes, int LargestBytes)
{
    public static ResponseSize Of(FetchResponse response)
    {
        ResponseSize size = default;
        foreach (FetchResponse.FetchableTopicResponse topic in response.Responses)
        {
            foreach (FetchResponse.PartitionData data in topic.Partitions)
            {
                if (data.Records is { Length: > 0 and int bytes })
                {
                    size = new(size.Partitions + 1, size.Bytes + bytes, Math.Max(size.LargestBytes, bytes));
                }
            }
        }

        return size;
    }
}
