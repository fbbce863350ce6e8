using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Requests about the start offsets and lag of share groups (KIP-932).</summary>
internal sealed class ShareOffsetCalls(KafkaGateway kafka)
{
    /// <summary>Returns the start offset and lag of each partition of a share group.</summary>
    public Task<IReadOnlyDictionary<(string Topic, int Partition), ShareOffset>> DescribeAsync(string group)
    {
        DescribeShareGroupOffsetsRequest request = new()
        {
            Groups =
            [
                new DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup
                {
                    GroupId = group,
                    Topics = null,
                },
            ],
        };
        return kafka.AtCoordinatorAsync(group, coordinator => kafka.CallAsync<
            DescribeShareGroupOffsetsResponse, IReadOnlyDictionary<(string, int), ShareOffset>>(
            coordinator, request, response =>
            {
                var result = response.Groups[0];
                AdminHttpException.ThrowIf(result.ErrorCode, result.ErrorMessage);
                return (from topic in result.Topics
                        from partition in topic.Partitions
                        let isKnown = partition.ErrorCode == ErrorCode.None
                        select (Key: (topic.TopicName, partition.PartitionIndex), Value: new ShareOffset(
                            isKnown ? partition.StartOffset : -1, partition.Lag < 0 ? null : partition.Lag, isKnown)))
                    .ToDictionary(entry => entry.Key, entry => entry.Value);
            }));
    }

    /// <summary>Sets the start offsets of an empty share group.</summary>
    /// <exception cref="AdminHttpException">The group has members, or a partition is rejected.</exception>
    public Task AlterAsync(string group, IEnumerable<((string Topic, int Partition) Key, long Offset)> offsets)
    {
        AlterShareGroupOffsetsRequest request = new() { GroupId = group };
        foreach (var topic in offsets.GroupBy(entry => entry.Key.Topic))
        {
            request.Topics.Add(new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic
            {
                TopicName = topic.Key,
                Partitions = [.. topic.Select(entry =>
                    new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition
                    {
                        PartitionIndex = entry.Key.Partition,
                        StartOffset = entry.Offset,
                    })],
            });
        }

        return kafka.AtCoordinatorAsync(group, coordinator => kafka.CallAsync(coordinator, request, (
            AlterShareGroupOffsetsResponse response) =>
        {
            AdminHttpException.ThrowIf(response.ErrorCode, response.ErrorMessage);
            foreach (var partition in response.Responses.SelectMany(topic => topic.Partitions))
            {
                AdminHttpException.ThrowIf(partition.ErrorCode, partition.ErrorMessage);
            }

            return true;
        }));
    }
}

/// <param name="Start">The offset below which all records are complete, or -1 if it is not known.</param>
/// <param name="Lag">The number of unacknowledged records from the start offset, or null if unknown.</param>
/// <param name="IsKnown">False if the share coordinator cannot tell the offset now.</param>
internal readonly record struct ShareOffset(long Start, long? Lag, bool IsKnown = true);
