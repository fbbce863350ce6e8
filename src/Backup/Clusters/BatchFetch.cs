using KRaftSharp.Backup.Creating;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Network;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Backup.Clusters;

/// <summary>Fetches raw batches at one offset from a partition's leader for a backup, with retries.</summary>
/// <remarks>An error or an empty response can mean that the broker is not ready, or that the topic or the offset is
/// really gone. This class asks again until it can tell which.</remarks>
internal sealed class BatchFetch(
    ClusterLink link, TopicListing topics, SourceTopic topic, int index, long offset, CancellationToken cancellation)
{
    private const int MaxEmptyResponses = 2;

    private readonly TopicPartition _partition = new(topic.Name, index);
    private int _emptyResponses;
    private int _attempts;

    public Task<FetchedBatches> RunAsync() => link.WithLeaderAsync(
        _partition,
        async leader =>
        {
            _attempts++;
            try
            {
                return await FetchAsync(leader);
            }
            catch (KafkaException error) when (ClusterLink.IsUnknownTopic(error.Code))
            {
                // A broker also gives these errors for a replica that it has not created yet.
                if ((await topics.ListAsync(_partition, cancellation)).Any(one => one.Name == topic.Name
                    && !ForeignLog.IsOtherTopic(topic.Id, one.Id) && one.Find(index) is not null))
                {
                    throw;
                }

                return new FetchedBatches(ErrorCode.UnknownTopicId);
            }
        },
        cancellation);

    private async Task<FetchedBatches> FetchAsync(ClusterLink.Leader leader)
    {
        FetchRequest request = new()
        {
            MaxWaitMs = ForeignLog.MaxFetchWaitMs,
            MinBytes = 1,
            MaxBytes = ForeignLog.MaxFetchBytes,
            Topics =
            [
                new()
                {
                    Topic = topic.Name,
                    TopicId = topic.Id,
                    Partitions =
                    [
                        new() { Partition = index, FetchOffset = offset, PartitionMaxBytes = ForeignLog.MaxFetchBytes },
                    ],
                },
            ],
        };
        while (true)
        {
            BrokerResponse response = await leader.SendAsync(
                request, new VersionRange(4, topic.Id.IsZero ? ForeignLog.LastFetchWithNames : short.MaxValue));
            var result = (FetchResponse)response.Message!;
            FetchResponse.PartitionData? data = result.Responses.SelectMany(one => one.Partitions).FirstOrDefault();
            if (data is { ErrorCode: ErrorCode.None, Records.IsEmpty: false })
            {
                return new(ErrorCode.None, ForeignResponse.Of(data), response) { WasInterrupted = _attempts > 1 };
            }

            response.Dispose();
            if (data?.ErrorCode == ErrorCode.OffsetOutOfRange)
            {
                return new FetchedBatches(ErrorCode.OffsetOutOfRange);
            }

            ClusterLink.ThrowIfFailed(_partition, data?.ErrorCode ?? result.ErrorCode);
            if (result.ThrottleTimeMs <= 0)
            {
                return await ExplainEmptyAsync(data?.HighWatermark ?? -1);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(result.ThrottleTimeMs), link.Services.Time, cancellation);
        }
    }

    private async Task<FetchedBatches> ExplainEmptyAsync(long highWatermark)
    {
        // A high watermark at or below the offset can come from a new leader that is still catching up. But such a
        // leader gives no result for ListOffsets. So if ListOffsets also returns an end at or below the offset, the log
        // was truncated.
        if (highWatermark <= offset && (await link.Admin.Logs.ListOffsetsAsync(
            [_partition], OffsetSpec.Latest, cancellation: cancellation))[_partition].Value.Offset <= offset)
        {
            return new FetchedBatches(ErrorCode.OffsetOutOfRange);
        }

        // Before Kafka 4.0, compaction can remove the last batches of a log, so that offsets below the high watermark
        // have no batch at all. A second empty response is taken for that.
        return topic.IsCompacted && highWatermark > offset && ++_emptyResponses >= MaxEmptyResponses
            ? new FetchedBatches(ErrorCode.None)
            : throw new KafkaException(
                ErrorCode.OffsetNotAvailable, $"the leader of {_partition} sends no records at offset {offset}");
    }
}
