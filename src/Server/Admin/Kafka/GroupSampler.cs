using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Reads all groups of one coordinator with a few requests, for the metrics and the console.</summary>
internal sealed class GroupSampler(KafkaGateway kafka, GroupCalls calls, OffsetCalls offsets)
{
    private const int GroupsPerRequest = 500;

    // Descriptions are asked for in smaller chunks, because each has the subscription and the assignment of every
    // member.
    private const int DescriptionsPerRequest = 100;

    /// <exception cref="AdminHttpException">The coordinator does not respond, or is loading.</exception>
    public async Task<GroupSample> TakeAsync(int broker)
    {
        bool isCoordinator = kafka.Image.Topics.TryGet(TopicNames.ConsumerOffsets, out var topic)
            && topic.Partitions.Values.Any(partition => partition.Leader == broker);
        ListedGroup[] groups = isCoordinator ? await calls.ListAsync(broker) : [];
        List<GroupPosition> positions = [];
        foreach (ListedGroup[] chunk in groups.Where(one => !one.IsShare).Chunk(GroupsPerRequest))
        {
            positions.AddRange(await calls.PositionsAsync(broker, chunk.Select(one => one.Id)));
        }

        foreach (ListedGroup[] chunk in groups.Where(one => one.IsShare).Chunk(GroupsPerRequest))
        {
            positions.AddRange(await ShareOffsetsAsync(broker, chunk));
        }

        positions.RemoveAll(one => one.Offset < 0 || !kafka.Image.Topics.ByName.ContainsKey(one.Topic));
        return new GroupSample(groups, positions, await offsets.ListAsync(
            positions.Select(one => (one.Topic, one.Partition)).Distinct(), OffsetCalls.Latest));
    }

    /// <summary>Returns the members of some groups, by group id. A group that is gone has none.</summary>
    /// <exception cref="AdminHttpException">The coordinator does not respond, or is loading.</exception>
    public async Task<ILookup<string, AdminGroupMember>> MembersAsync(IEnumerable<ListedGroup> groups)
    {
        List<AdminGroupDescription> described = [];
        foreach (ListedGroup[] chunk in groups.Where(one => !one.IsEmpty).GroupBy(one => (one.Coordinator, one.Type))
            .SelectMany(ofType => ofType.Chunk(DescriptionsPerRequest)))
        {
            described.AddRange((await calls.DescribeAsync(chunk))
                .Where(one => GroupCalls.IsFound(one.Error)).Select(one => one.Value));
        }

        return described.SelectMany(one => one.Members, (one, member) => (one.Group.Id, Member: member))
            .ToLookup(one => one.Id, one => one.Member);
    }

    /// <summary>Measures the partitions without a commit, in the topics that each group has offsets or members in.
    /// </summary>
    public async Task<UncommittedPart[]> UncommittedAsync(GroupSample sample, ILookup<string, AdminGroupMember> members)
    {
        var image = kafka.Image.Topics;
        var committed = sample.Positions.ToLookup(one => (one.Group, one.Topic), one => one.Partition);
        (string Group, string Topic)[] partial =
        [
            .. members.SelectMany(all => all.SelectMany(one => one.Assignment), (all, one) => (all.Key, one.Topic))
                .Union(committed.Select(one => one.Key)).Where(one => committed[one].Count() < CountOf(one.Item2)),
        ];
        var found = await offsets.RangesAsync([.. partial.SelectMany(Missing).Distinct()]);
        return Array.ConvertAll(partial, read =>
        {
            (long? Start, long? End)[] ranges = [.. Missing(read).Select(one => found[one])];
            return new UncommittedPart(
                read.Group, read.Topic, ranges.Length,
                GroupLag.Sum(ranges.Select(one => GroupLag.WithoutCommit(one.Start, one.End))),
                ranges.All(one => one.End is not null) ? ranges.Sum(one => one.End) : null);
        });

        int CountOf(string name) => image.TryGet(name, out var topic) ? topic.Partitions.Count : 0;

        IEnumerable<(string, int)> Missing((string Group, string Topic) read) =>
            Enumerable.Range(0, CountOf(read.Topic)).Except(committed[read]).Select(index => (read.Topic, index));
    }

    private Task<List<GroupPosition>> ShareOffsetsAsync(int broker, ListedGroup[] groups)
    {
        DescribeShareGroupOffsetsRequest request = new() { Groups = [] };
        Array.ForEach(groups, one => request.Groups.Add(new() { GroupId = one.Id, Topics = null }));
        return kafka.CallAsync(broker, request, (DescribeShareGroupOffsetsResponse response) => (
            from one in response.Groups
            where GroupCalls.IsFound(one.ErrorCode)
            from topic in one.Topics
            from partition in topic.Partitions
            let isKnown = partition.ErrorCode == ErrorCode.None
            select new GroupPosition(
                one.GroupId, topic.TopicName, partition.PartitionIndex, isKnown ? partition.StartOffset : 0,
                partition.Lag, IsKnown: isKnown)).ToList());
    }
}

/// <summary>The partitions of one topic in which a group that reads it has not committed.</summary>
/// <param name="EndSum">The sum of their end offsets; null if one is unknown.</param>
internal sealed record UncommittedPart(string Group, string Topic, int Partitions, GroupLag Lag, long? EndSum);

/// <summary>The groups of one coordinator, their offsets, and the ends of their partitions.</summary>
/// <param name="Ends">Lacks the partitions whose leader does not respond.</param>
internal sealed record GroupSample(
    ListedGroup[] Groups, IReadOnlyList<GroupPosition> Positions,
    IReadOnlyDictionary<(string Topic, int Partition), long> Ends);
