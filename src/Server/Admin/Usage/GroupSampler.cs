using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>Samples the lag and rate of all groups of one coordinator with a few requests. Not thread-safe.</summary>
internal sealed class GroupSampler(AdminServices services, int broker)
{
    private const int GroupsPerRequest = 500;

    // Clients commit every five seconds, so a shorter period would give erratic rates. The number of partitions is
    // part of the key, because the first commit of another partition is no progress.
    private readonly RateWindow<(string Group, string Topic, int Partitions), (long Done, long End)> _window =
        new(TimeSpan.FromSeconds(19), services.Time);

    /// <returns>Null if the coordinator does not respond.</returns>
    public async Task<GroupUsage[]?> TakeAsync()
    {
        if (!services.Image.Topics.TryGet(TopicNames.ConsumerOffsets, out var offsets)
            || offsets.Partitions.Values.All(partition => partition.Leader != broker))
        {
            return [];
        }

        try
        {
            ListedGroup[] groups = await services.Groups.ListAsync(broker);
            List<Position> positions = [];
            foreach (ListedGroup[] chunk in groups.Where(one => !one.IsShare).Chunk(GroupsPerRequest))
            {
                positions.AddRange(await CommittedAsync(chunk));
            }

            foreach (ListedGroup[] chunk in groups.Where(one => one.IsShare).Chunk(GroupsPerRequest))
            {
                positions.AddRange(await ShareOffsetsAsync(chunk));
            }

            positions.RemoveAll(one => one.Offset < 0 || !services.Image.Topics.ByName.ContainsKey(one.Topic));
            return Summarize(groups, positions, await services.Offsets.ListAsync(
                positions.Select(one => (one.Topic, one.Partition)).Distinct(), OffsetCalls.Latest));
        }
        catch (AdminHttpException)
        {
            return null;
        }
    }

    private GroupUsage[] Summarize(
        ListedGroup[] groups, List<Position> positions, IReadOnlyDictionary<(string, int), long> ends)
    {
        List<((string Group, string Topic, int Partitions) Key, long? Lag, long End)> sums = [];
        foreach (var topic in positions.GroupBy(one => (one.Group, one.Topic)))
        {
            (long? lag, long total) = (0, 0);
            foreach (Position one in topic)
            {
                bool isKnown = ends.TryGetValue((one.Topic, one.Partition), out long end);
                long behind = one.Lag >= 0 ? one.Lag : Math.Max(0, end - one.Offset);
                lag += isKnown ? behind : null;
                total += end;
            }

            sums.Add(((topic.Key.Group, topic.Key.Topic, topic.Count()), lag, total));
        }

        _window.Add(sums.Where(sum => sum.Lag is not null)
            .ToDictionary(sum => sum.Key, sum => (sum.End - sum.Lag!.Value, sum.End)));
        ILookup<string, GroupTopicUsage> topics = sums.ToLookup(
            sum => sum.Key.Group,
            sum => sum.Lag is { } lag && _window.Baseline(sum.Key) is var (before, seconds)
                ? new GroupTopicUsage(
                    sum.Key.Topic, sum.Key.Partitions, lag, Math.Max(0, sum.End - lag - before.Done) / seconds,
                    Math.Max(0, sum.End - before.End) / seconds)
                : new GroupTopicUsage(sum.Key.Topic, sum.Key.Partitions, sum.Lag, null, null));
        return [.. groups.Select(one => new GroupUsage(one.Id, one.Type, one.State, broker, [.. topics[one.Id]]))];
    }

    private Task<List<Position>> CommittedAsync(ListedGroup[] groups)
    {
        OffsetFetchRequest request = new() { Groups = [] };
        Array.ForEach(groups, one => request.Groups.Add(new() { GroupId = one.Id, Topics = null }));
        return services.Kafka.CallAsync(
            broker, request, (OffsetFetchResponse response) => (
                from one in response.Groups
                from topic in one.Topics
                from partition in topic.Partitions
                where partition.ErrorCode == ErrorCode.None
                select new Position(one.GroupId, topic.Name, partition.PartitionIndex, partition.CommittedOffset, -1))
                .ToList(),
            GroupCalls.OffsetsByName);
    }

    private Task<List<Position>> ShareOffsetsAsync(ListedGroup[] groups)
    {
        DescribeShareGroupOffsetsRequest request = new() { Groups = [] };
        Array.ForEach(groups, one => request.Groups.Add(new() { GroupId = one.Id, Topics = null }));
        return services.Kafka.CallAsync(broker, request, (DescribeShareGroupOffsetsResponse response) => (
            from one in response.Groups
            from topic in one.Topics
            from partition in topic.Partitions
            where partition.ErrorCode == ErrorCode.None
            select new Position(
                one.GroupId, topic.TopicName, partition.PartitionIndex, partition.StartOffset, partition.Lag))
                    .ToList());
    }

    /// <param name="Lag">The lag that a share coordinator reports, or -1.</param>
    private sealed record Position(string Group, string Topic, int Partition, long Offset, long Lag);
}
