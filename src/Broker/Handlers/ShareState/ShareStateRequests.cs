using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Handlers.ShareState;

/// <summary>The common steps of the five APIs of the share coordinator.</summary>
internal static class ShareStateRequests
{
    /// <summary>Runs an operation for all partitions at once. As in Kafka, a request without a group or with an
    /// empty topic has no results.</summary>
    /// <remarks>A broker of Kafka puts all its waiting writes into one request, so the acknowledgements of two members
    /// can name the same partition. Each entry is run, in order. The partition gets one result, and that is an error if
    /// any of its entries has failed.</remarks>
    public static async Task<List<(Uuid Id, List<TResult> Results)>> RunAsync<TTopic, TPartition, TResult>(
        string groupId, List<TTopic> topics, Func<TTopic, Uuid> idOf, Func<TTopic, List<TPartition>> partitionsOf,
        Func<TPartition, int> indexOf, Func<SharePartitionKey, TPartition, Task<ShareStateResult>> run,
        Func<int, ShareStateResult, TResult> describe)
    {
        if (groupId.Length == 0 || topics.Exists(topic => partitionsOf(topic).Count == 0))
        {
            return [];
        }

        return [.. await Task.WhenAll(topics.GroupBy(idOf).Select(RunTopicAsync))];

        async Task<(Uuid, List<TResult>)> RunTopicAsync(IGrouping<Uuid, TTopic> topic) => (
            topic.Key,
            [.. await Task.WhenAll(topic.SelectMany(partitionsOf).GroupBy(indexOf).Select(async entries =>
            {
                SharePartitionKey key = new(groupId, topic.Key, entries.Key);
                ShareStateResult[] results = await Task.WhenAll(entries.Select(entry => run(key, entry)));
                return describe(
                    entries.Key, Array.Find(results, static one => one.Error != ErrorCode.None) ?? results[^1]);
            }))]);
    }
}
