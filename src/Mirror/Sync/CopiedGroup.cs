using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Coordination;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using GroupOffsets = System.Collections.Generic.Dictionary<
    KRaftSharp.Client.TopicPartition, KRaftSharp.Client.OffsetAndMetadata>;

namespace KRaftSharp.Mirror.Sync;

/// <summary>A group of this cluster without members, and the offsets that a mirror has given it. For a share group
/// these are all start offsets, because its coordinator does not know where they came from.</summary>
internal sealed record CopiedGroup(string Id, int Coordinator, GroupOffsets Offsets)
{
    private const int GroupsPerRequest = 1000;

    /// <summary>Returns the groups that have such offsets in these topics.</summary>
    /// <exception cref="MirrorException">A coordinator does not respond.</exception>
    public static async Task<List<CopiedGroup>> ReadAsync(
        LocalCluster local, IReadOnlySet<string> topics, Func<GroupListing, bool> selects) =>
        await ReadAsync(local, topics, (topics.Count > 0 ? await local.GroupsAsync() : []).Where(selects));

    /// <summary>Returns those of this cluster's groups that have such offsets in these topics.</summary>
    /// <exception cref="MirrorException">A coordinator does not respond.</exception>
    public static async Task<List<CopiedGroup>> ReadAsync(
        LocalCluster local, IReadOnlySet<string> topics, IEnumerable<GroupListing> listed)
    {
        ILookup<bool, string> byShare = listed.Where(group => group.State == "Empty")
            .DistinctBy(group => group.Id).ToLookup(group => group.Type == GroupType.Share, group => group.Id);
        Dictionary<string, int> coordinators = await local.FindCoordinatorsAsync(byShare.SelectMany(ids => ids));
        List<CopiedGroup> groups = [];
        foreach (string[] some in
            byShare[false].GroupBy(id => coordinators[id]).SelectMany(ids => ids.Chunk(GroupsPerRequest)))
        {
            OffsetFetchRequest request = OffsetRequests.FetchAll(some);
            request.UnknownTags = OwnMessages.CopiesOnly.ToFields(true);
            var response = await local.CallAsync<OffsetFetchResponse>(
                coordinators[some[0]], request, OffsetRequests.ManyGroups.Highest);
            foreach (string id in some)
            {
                FetchedOffsets fetched = FetchedOffsets.Of(response, id)!;
                Add(id, fetched.GroupError, fetched.Committed());
            }
        }

        foreach (string id in byShare[true])
        {
            (ErrorCode error, var starts) = await ShareSync.ReadAsync(local, id, coordinators[id]);
            Add(id, error, starts.ToDictionary(one => one.Key, one => new OffsetAndMetadata(one.Value)));
        }

        return [.. groups.Where(group => group.Offsets.Count > 0).OrderBy(group => group.Id, StringComparer.Ordinal)];

        void Add(string id, ErrorCode error, IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets)
        {
            if (error != ErrorCode.GroupIdNotFound)
            {
                LocalCluster.Check($"read the offsets of group {id}", new Outcome(error, null));
                var chosen = offsets.Where(one => one.Value.Offset >= 0 && topics.Contains(one.Key.Topic));
                groups.Add(new(id, coordinators[id], chosen.ToDictionary()));
            }
        }
    }
}
