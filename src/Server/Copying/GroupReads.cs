using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using ConfigSource = KRaftSharp.Quorum.Configs.ConfigSource;

namespace KRaftSharp.Server.Copying;

/// <summary>Reads what a group of any type takes along to a copy.</summary>
/// <remarks>The calls throw <see cref="KafkaException"/>.</remarks>
internal static class GroupReads
{
    private const int GroupsPerRequest = 500;

    /// <summary>Returns the committed offsets, or the start offsets of a share group (KIP-932).</summary>
    public static async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> OffsetsAsync(
        KafkaAdmin admin, GroupListing group, CancellationToken cancellation) => group.Type == GroupType.Share
        ? (await admin.ShareGroups.ListOffsetsAsync(group.Id, cancellation: cancellation))
            .Where(one => one.Value.Error != ErrorCode.UnknownTopicOrPartition && one.Value.Value.StartOffset >= 0)
            .ToDictionary(one => one.Key, one => new OffsetAndMetadata(one.Value.Value.StartOffset))
        : await admin.Groups.ListOffsetsAsync(group.Id, cancellation: cancellation);

    /// <summary>Returns the groups with their configs.</summary>
    public static async Task<List<OriginalGroup>> DescribeAsync(
        KafkaAdmin admin, IEnumerable<GroupListing> groups, CancellationToken cancellation)
    {
        List<OriginalGroup> found = [];
        foreach (GroupListing[] some in groups.Chunk(GroupsPerRequest))
        {
            // A broker that tells no types is from before KIP-848, and does not know a group as a resource.
            var results = await admin.Configs.DescribeAsync(
                some.Where(group => group.Type != GroupType.Unknown).Select(ResourceOf), new(), cancellation);
            found.AddRange(some.Select(group => new OriginalGroup(
                group.Id, group.Type == GroupType.Share,
                group.Type == GroupType.Unknown ? [] : ConfigsOf(group, results[ResourceOf(group)]))));
        }

        return found;
    }

    private static ConfigResource ResourceOf(GroupListing group) => ConfigResource.Group(group.Id);

    private static List<ConfigEntry>? ConfigsOf(GroupListing group, Outcome<IReadOnlyList<ConfigEntry>> result) =>
        result.Error switch
        {
            ErrorCode.InvalidRequest or ErrorCode.UnsupportedVersion => [],
            not ErrorCode.None when !ErrorCodes.IsRetriable(result.Error) => null,

            // The brokers' values for the other types of group have no effect on this one.
            _ =>
            [
                .. result.Value.Where(entry => entry is { Value: not null, IsDefault: false }
                    && (entry.Source == (sbyte)ConfigSource.Group
                        || entry.Name.StartsWith($"{group.Type}.", StringComparison.OrdinalIgnoreCase))),
            ],
        };
}
