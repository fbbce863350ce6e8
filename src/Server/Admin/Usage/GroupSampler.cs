using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>Samples the lag and rate of all groups of one coordinator with a few requests. Not thread-safe.</summary>
internal sealed class GroupSampler(AdminServices services, int broker)
{
    private const int GroupsPerRequest = 500;

    private readonly GroupTracks _tracks = new(services.Time);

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
            List<GroupPosition> positions = [];
            foreach (ListedGroup[] chunk in groups.Where(one => !one.IsShare).Chunk(GroupsPerRequest))
            {
                positions.AddRange(await services.Groups.PositionsAsync(broker, chunk.Select(one => one.Id)));
            }

            foreach (ListedGroup[] chunk in groups.Where(one => one.IsShare).Chunk(GroupsPerRequest))
            {
                positions.AddRange(await ShareOffsetsAsync(chunk));
            }

            positions.RemoveAll(one => one.Offset < 0 || !services.Image.Topics.ByName.ContainsKey(one.Topic));
            GroupUsage[] usage = _tracks.Add(groups, positions, await services.Offsets.ListAsync(
                positions.Select(one => (one.Topic, one.Partition)).Distinct(), OffsetCalls.Latest));
            for (int i = 0; i < usage.Length; i++)
            {
                if (_tracks.NeedsMembers(usage[i]))
                {
                    usage[i] = _tracks.WithMembers(usage[i], await MembersAsync(groups[i]));
                }
            }

            return usage;
        }
        catch (AdminHttpException)
        {
            return null;
        }
    }

    private async Task<IReadOnlyList<AdminGroupMember>> MembersAsync(ListedGroup group)
    {
        try
        {
            return (await services.Groups.DescribeAsync(group)).Members;
        }
        catch (AdminHttpException error) when (error.Status == 404)
        {
            return []; // Deleted since it was listed, which must not hide the other groups.
        }
    }

    private Task<List<GroupPosition>> ShareOffsetsAsync(ListedGroup[] groups)
    {
        DescribeShareGroupOffsetsRequest request = new() { Groups = [] };
        Array.ForEach(groups, one => request.Groups.Add(new() { GroupId = one.Id, Topics = null }));
        return services.Kafka.CallAsync(broker, request, (DescribeShareGroupOffsetsResponse response) => (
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
