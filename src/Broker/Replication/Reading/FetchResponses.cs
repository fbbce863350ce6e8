using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>Converts read results to the wire format, in one response that is filled again for each fetch.</summary>
internal sealed class FetchResponses
{
    private readonly Spares<FetchResponse.FetchableTopicResponse> _spareTopics = new();
    private readonly Spares<FetchResponse.PartitionData> _sparePartitions = new();
    private bool _hasUrgentResult;

    public FetchResponse Response { get; } = new();

    public void Add(FetchEntry entry, in FetchResult result)
    {
        _hasUrgentResult |= result.IsUrgent;
        TopicOf(entry).Partitions.Add(PartitionOf(entry, result));
    }

    /// <summary>Empties the response. Returns false after an error or a divergence, whose fields nothing resets.
    /// </summary>
    public bool TryReset()
    {
        foreach (FetchResponse.FetchableTopicResponse topic in Response.Responses)
        {
            topic.Partitions.ForEach(static data => (data.Records, data.AbortedTransactions) = (null, null));
            _sparePartitions.Collect(topic.Partitions);
        }

        _spareTopics.Collect(Response.Responses);
        Response.ThrottleTimeMs = 0;
        return !_hasUrgentResult;
    }

    private FetchResponse.FetchableTopicResponse TopicOf(FetchEntry entry)
    {
        string name = entry.Key.Name ?? "";
        if (Response.Responses is [.., { } last] && last.TopicId == entry.Key.TopicId && last.Topic == name)
        {
            return last;
        }

        FetchResponse.FetchableTopicResponse topic = _spareTopics.Take() ?? new();
        (topic.Topic, topic.TopicId) = (name, entry.Key.TopicId);
        Response.Responses.Add(topic);
        return topic;
    }

    private FetchResponse.PartitionData PartitionOf(FetchEntry entry, in FetchResult result)
    {
        FetchResponse.PartitionData data = _sparePartitions.Take() ?? new();
        data.PartitionIndex = entry.Key.Partition;
        data.ErrorCode = result.Error;
        data.HighWatermark = result.HighWatermark;
        data.LastStableOffset = result.LastStableOffset;
        data.LogStartOffset = result.LogStartOffset;
        data.PreferredReadReplica = result.PreferredReplica ?? -1;
        data.Records = result.Records;
        data.AbortedTransactions = entry.IsUnknownOrOffline || result.Aborted is not null ? [] : null;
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
