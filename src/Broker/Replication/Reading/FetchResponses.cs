using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>Converts read results to the wire format.</summary>
internal static class FetchResponses
{
    public static void Add(FetchResponse response, FetchEntry entry, in FetchResult result) =>
        TopicOf(response, entry).Partitions.Add(PartitionOf(entry, result));

    /// <summary>Adds the last results of idle partitions that belong to one topic.</summary>
    public static void AddIdle(FetchResponse response, ReadOnlySpan<FetchEntry> entries)
    {
        List<FetchResponse.PartitionData> partitions = TopicOf(response, entries[0]).Partitions;
        partitions.EnsureCapacity(partitions.Count + entries.Length);
        foreach (FetchEntry entry in entries)
        {
            partitions.Add(entry.IdleResult!);
        }
    }

    private static FetchResponse.FetchableTopicResponse TopicOf(FetchResponse response, FetchEntry entry)
    {
        string name = entry.Key.Name ?? "";
        if (response.Responses is [.., { } last] && last.TopicId == entry.Key.TopicId && last.Topic == name)
        {
            return last;
        }

        var topic = new FetchResponse.FetchableTopicResponse { Topic = name, TopicId = entry.Key.TopicId };
        response.Responses.Add(topic);
        return topic;
    }

    public static FetchResponse.PartitionData PartitionOf(FetchEntry entry, in FetchResult result)
    {
        var data = new FetchResponse.PartitionData
        {
            PartitionIndex = entry.Key.Partition,
            ErrorCode = result.Error,
            HighWatermark = result.HighWatermark,
            LastStableOffset = result.LastStableOffset,
            LogStartOffset = result.LogStartOffset,
            PreferredReadReplica = result.PreferredReplica ?? -1,
            Records = result.Records,
            AbortedTransactions = entry.IsUnknownOrOffline || result.Aborted is not null ? [] : null,
            UnknownTags = result.RemovedTo is null ? null : OwnMessages.RemovedTo.ToFields(result.RemovedTo),
        };
        foreach (var aborted in result.Aborted ?? [])
        {
            data.AbortedTransactions!.Add(new FetchResponse.AbortedTransaction
            {
                ProducerId = aborted.ProducerId,
                FirstOffset = aborted.FirstOffset,
            });
        }

        if (result.Diverging is { } diverging)
        {
            data.DivergingEpoch.Epoch = diverging.Epoch;
            data.DivergingEpoch.EndOffset = diverging.EndOffset;
        }

        return data;
    }
}
