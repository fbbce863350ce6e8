using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using ConfigSource = KRaftSharp.Quorum.Configs.ConfigSource;
using GroupOffsets = System.Collections.Generic.Dictionary<
    KRaftSharp.Client.TopicPartition, KRaftSharp.Client.OffsetAndMetadata>;

namespace KRaftSharp.Operations.Copying;

/// <summary>Receives a partition whose start offset a share group cannot tell for now, for example because it has no
/// leader. The group's result then has the other partitions. Without such a receiver, the whole group fails.</summary>
internal delegate void UnreadStart(GroupListing group, TopicPartition partition, Outcome failure);

/// <summary>Reads the offsets and configs of another cluster's groups, for a mirror or a backup. It covers consumer,
/// streams and share groups.</summary>
/// <remarks>The calls throw <see cref="KafkaException"/>.</remarks>
internal static class GroupReads
{
    public const int GroupsPerRequest = 500;

    /// <summary>Returns the committed offsets, and the start offsets of share groups (KIP-932).</summary>
    /// <param name="known">Groups to read also if they are not listed. Event Hubs lists only running ones.</param>
    /// <param name="isStable">True to wait for the offsets of open transactions (KIP-447).</param>
    public static async Task<SourceGroups> OffsetsAsync(
        KafkaAdmin admin, IEnumerable<string> known, Func<string, bool> selects, bool isStable,
        CancellationToken cancellation, UnreadStart? unread = null)
    {
        (List<GroupListing> groups, string? error) = await ListAsync(admin, known, cancellation);
        return new(await OffsetsOfAsync(admin, groups, selects, isStable, cancellation, unread), error);
    }

    /// <summary>Returns the listed and the known groups, and the cause if the source refuses to list them.</summary>
    public static async Task<(List<GroupListing> Groups, string? Error)> ListAsync(
        KafkaAdmin admin, IEnumerable<string> known, CancellationToken cancellation)
    {
        var list = await Refusals.CatchAsync(admin.Groups.ListAsync(cancellation: cancellation));
        return ([.. (list.IsOk ? list.Value : []).UnionBy(known.Select(GroupRequests.Unlisted), group => group.Id)],
            list.IsOk ? null : Refusals.TextOf(ApiKey.ListGroups, list));
    }

    /// <summary>Returns the offsets, or the error, for each of these groups that exists.</summary>
    public static async Task<Dictionary<GroupListing, Outcome<GroupOffsets>>> OffsetsOfAsync(
        KafkaAdmin admin, IEnumerable<GroupListing> groups, Func<string, bool> selects, bool isStable,
        CancellationToken cancellation, UnreadStart? unread = null)
    {
        ILookup<bool, GroupListing> byShare = groups.ToLookup(group => group.Type == GroupType.Share);
        Dictionary<GroupListing, Outcome<GroupOffsets>> offsets = [];
        foreach (GroupListing[] some in byShare[false].Chunk(GroupsPerRequest))
        {
            var all = (await admin.Groups.OffsetsOfAsync(some, _ => null, false, cancellation))
                .ToDictionary(one => one.Key, one => Choose(one.Value, selects));

            // Stable offsets are read in a second request, for the chosen partitions only. So an open transaction in
            // another topic of the group cannot delay it.
            var stable = await admin.Groups.OffsetsOfAsync(
                Array.FindAll(some, group => isStable && all[group.Id] is { IsOk: true, Value.Count: > 0 }),
                id => all[id].Value.Keys, requireStable: true, cancellation);
            foreach ((string id, var result) in stable.Where(one => one.Value.Error != ErrorCode.UnsupportedVersion))
            {
                all[id] = Choose(result, selects);
            }

            Array.ForEach(some, group => offsets[group] = all[group.Id]);
        }

        foreach (GroupListing[] some in byShare[true].Chunk(GroupsPerRequest))
        {
            var all = await admin.ShareGroups.OffsetsOfAsync(some, cancellation);
            Array.ForEach(some, group => offsets[group] = ChooseStarts(group, all[group.Id], selects, unread));
        }

        return offsets.Where(one => one.Value.Error != ErrorCode.GroupIdNotFound
            && (SourceGroups.IsListed(one.Key) || one.Value is not { IsOk: true, Value.Count: 0 })).ToDictionary();
    }

    /// <summary>Returns the groups with their configs.</summary>
    public static async Task<List<OriginalGroup>> DescribeAsync(
        KafkaAdmin admin, IEnumerable<GroupListing> groups, CancellationToken cancellation)
    {
        List<OriginalGroup> found = [];
        foreach (GroupListing[] some in groups.Chunk(GroupsPerRequest))
        {
            GroupListing[] asked = await WithConfigsAsync(admin, some, cancellation);
            var results = await admin.Configs.DescribeAsync(asked.Select(ResourceOf), new(), cancellation);
            found.AddRange(some.Select(group => new OriginalGroup(
                group.Id, group.Type == GroupType.Share,
                results.TryGetValue(ResourceOf(group), out var result) ? ConfigsOf(group, result) : [])));
        }

        return found;
    }

    /// <summary>Returns the groups that can have configs. The others are not asked about, because a broker that does
    /// not know group configs logs an error for each question.</summary>
    /// <remarks>Kafka reports the type of a group since 3.8, but has group configs only since 4.0. Version 1 of
    /// ConsumerGroupHeartbeat came with 4.0 too, so it shows that the broker has group configs. A proxy can hide that
    /// version, so it is checked only for classic groups, on which no config has an effect.</remarks>
    private static async Task<GroupListing[]> WithConfigsAsync(
        KafkaAdmin admin, GroupListing[] groups, CancellationToken cancellation)
    {
        bool asksClassic = groups.Any(group => group.Type == GroupType.Classic)
            && (await admin.Cluster.DescribeApisAsync(cancellation))
                .Any(api => api is { Key: ApiKey.ConsumerGroupHeartbeat, MaxVersion: >= 1 });
        return Array.FindAll(
            groups, group => group.Type == GroupType.Classic ? asksClassic : group.Type != GroupType.Unknown);
    }

    private static Outcome<GroupOffsets> Choose(
        Outcome<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> all, Func<string, bool> selects) => all.IsOk
        ? Outcome.Of(all.Value.Where(one => selects(one.Key.Topic)).ToDictionary())
        : Outcome.Failed<GroupOffsets>(all.Error, all.Message);

    private static Outcome<GroupOffsets> ChooseStarts(
        GroupListing group, Outcome<IReadOnlyDictionary<TopicPartition, Outcome<ShareOffset>>> all,
        Func<string, bool> selects, UnreadStart? unread)
    {
        var chosen = all.IsOk
            ? all.Value.Where(one => selects(one.Key.Topic) && one.Value.Error != ErrorCode.UnknownTopicOrPartition)
            : [];
        if (unread is not null)
        {
            var byOutage = chosen.ToLookup(one => Refusals.IsOutage(one.Value.Error));
            byOutage[true].ToList().ForEach(one => unread(group, one.Key, one.Value));
            chosen = byOutage[false];
        }

        return chosen.Select(Outcome (one) => one.Value).Prepend(all).FirstOrDefault(one => !one.IsOk) is { } failed
            ? Outcome.Failed<GroupOffsets>(failed.Error, failed.Message)
            : Outcome.Of(chosen.Where(one => one.Value.Value.StartOffset >= 0)
                .ToDictionary(one => one.Key, one => new OffsetAndMetadata(one.Value.Value.StartOffset)));
    }

    private static ConfigResource ResourceOf(GroupListing group) => ConfigResource.Group(group.Id);

    private static List<ConfigEntry>? ConfigsOf(GroupListing group, Outcome<IReadOnlyList<ConfigEntry>> result) =>
        result.Error switch
        {
            ErrorCode.InvalidRequest or ErrorCode.UnsupportedVersion => [],
            _ when Refusals.Has(result.Error) => null,

            // A group also inherits the brokers' values for other types of group, such as share.* for a consumer group.
            // Those have no effect on it, so they are left out.
            _ =>
            [
                .. result.Value.Where(entry => entry is { Value: not null, IsDefault: false }
                    && (entry.Source == (sbyte)ConfigSource.Group
                        || entry.Name.StartsWith($"{group.Type}.", StringComparison.OrdinalIgnoreCase))),
            ],
        };
}
