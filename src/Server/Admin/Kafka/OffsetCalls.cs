using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Looks up log offsets at the partition leaders.</summary>
internal sealed class OffsetCalls(KafkaGateway kafka, TimeProvider time)
{
    /// <summary>Selects the high watermark, which is the end that consumers see.</summary>
    public const long Latest = -1;

    public const long Earliest = -2;

    private const int Consumer = -1;
    private const int DebuggingReplica = -2;
    private const int MaxAttempts = 8;

    /// <summary>Returns each partition's offset for a timestamp. Omits partitions without a leader.</summary>
    /// <param name="timestamp">Milliseconds since the Unix epoch, <see cref="Latest"/> or <see cref="Earliest"/>.
    /// </param>
    /// <param name="isUncommitted">True to return the leader's log end instead of the high watermark.</param>
    /// <param name="isStable">True to end at the last stable offset.</param>
    public async Task<IReadOnlyDictionary<(string Topic, int Partition), long>> ListAsync(
        IEnumerable<(string Topic, int Partition)> partitions, long timestamp, bool isUncommitted = false,
        bool isStable = false)
    {
        MetadataImage image = kafka.Image;
        var byLeader = partitions
            .Select(partition => (partition, Leader: image.Topics.Partition(partition.Topic, partition.Partition)))
            .Where(entry => entry.Leader is { HasLeader: true })
            .GroupBy(entry => entry.Leader!.Leader, entry => entry.partition);
        Dictionary<(string, int), long> offsets = [];
        foreach (var response in await Task.WhenAll(byLeader.Select(group =>
            CallAsync(group.Key, group, timestamp, isUncommitted, isStable))))
        {
            foreach (((string, int) partition, long offset) in response)
            {
                offsets[partition] = offset;
            }
        }

        return offsets;
    }

    private async Task<IReadOnlyList<((string, int), long)>> CallAsync(
        int leader, IEnumerable<(string Topic, int Partition)> partitions, long timestamp, bool isUncommitted,
        bool isStable)
    {
        ListOffsetsRequest request = new()
        {
            ReplicaId = isUncommitted ? DebuggingReplica : Consumer,
            IsolationLevel = (sbyte)(isStable ? 1 : 0),
            TimeoutMs = 10_000,
        };
        foreach (var topic in partitions.GroupBy(partition => partition.Topic))
        {
            request.Topics.Add(new ListOffsetsRequest.ListOffsetsTopic
            {
                Name = topic.Key,
                Partitions = [.. topic.Select(partition => new ListOffsetsRequest.ListOffsetsPartition
                {
                    PartitionIndex = partition.Partition,
                    Timestamp = timestamp,
                })],
            });
        }

        try
        {
            for (int attempt = 1; ; attempt++)
            {
                var results = await kafka.CallAsync(leader, request, (ListOffsetsResponse response) => (
                    from topic in response.Topics
                    from partition in topic.Partitions
                    select (Key: (topic.Name, partition.PartitionIndex), partition.ErrorCode, partition.Offset))
                    .ToList());
                if (attempt == MaxAttempts || !results.Exists(one => IsStarting(leader, one.Key, one.ErrorCode)))
                {
                    return [.. from one in results where one.ErrorCode == ErrorCode.None select (one.Key, one.Offset)];
                }

                await Task.Delay(KafkaGateway.RetryBackoff * attempt, time);
            }
        }
        catch (AdminHttpException)
        {
            // The leader has just failed. Omit its partitions, like those without a leader.
            return [];
        }
    }

    /// <summary>True if the broker leads the partition in this node's image, but does not know it yet.</summary>
    private bool IsStarting(int broker, (string Topic, int Partition) key, ErrorCode error) =>
        error is ErrorCode.NotLeaderOrFollower or ErrorCode.UnknownTopicOrPartition
        && kafka.Image.Topics.Partition(key.Topic, key.Partition)?.Leader == broker;
}
