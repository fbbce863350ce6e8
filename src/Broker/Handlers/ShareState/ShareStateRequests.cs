using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.ShareState;

/// <summary>The common steps of the five APIs of the share coordinator.</summary>
internal static class ShareStateRequests
{
    /// <summary>Runs an operation for all partitions at once. As in Kafka, a request without a group or with an
    /// empty topic has no results.</summary>
    public static async Task<List<(Uuid Id, List<TResult> Results)>> RunAsync<TTopic, TPartition, TResult>(
        string groupId, List<TTopic> topics, Func<TTopic, Uuid> idOf, Func<TTopic, List<TPartition>> partitionsOf,
        Func<TPartition, int> indexOf, Func<SharePartitionKey, TPartition, Task<ShareStateResult>> run,
        Func<int, ShareStateResult, TResult> describe)
    {
        if (groupId.Length == 0 || topics.Exists(topic => partitionsOf(topic).Count == 0))
        {
            return [];
        }

        return [.. await Task.WhenAll(RequestTopics.Merge(topics, idOf, partitionsOf, indexOf).Select(RunTopicAsync))];

        async Task<(Uuid, List<TResult>)> RunTopicAsync(TTopic topic)
        {
            List<TPartition> partitions = partitionsOf(topic);
            ShareStateResult[] results = await Task.WhenAll(
                partitions.Select(one => run(new SharePartitionKey(groupId, idOf(topic), indexOf(one)), one)));
            return (idOf(topic), [.. partitions.Select(indexOf).Zip(results, describe)]);
        }
    }
}
