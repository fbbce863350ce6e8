using KRaftSharp.Client;
using KRaftSharp.Operations.Resetting;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Clients;

/// <summary>Reads the facts for an offset reset of one request. It rejects a group with members, and a topic that the
/// caller may not read, also in a dry run.</summary>
internal sealed class ResetFacts(AdminServices services, AdminCaller caller) : IResetCluster
{
    /// <summary>True if the group that was found is a share group.</summary>
    public bool IsShare { get; private set; }

    public async Task<GroupOffsets?> FindGroupAsync(string group)
    {
        if (await services.Groups.FindAsync(group) is not { } listed)
        {
            return null;
        }

        await services.Groups.RequireEmptyAsync(listed);
        IsShare = listed.IsShare;
        if (!IsShare)
        {
            return new(ByPartition(await services.Groups.CommittedAsync(group)));
        }

        var shares = await services.Shares.DescribeAsync(group);
        var starts = shares.Where(one => one.Value.Start >= 0).ToDictionary(one => one.Key, one => one.Value.Start);
        return new(ByPartition(starts), shares.Values.All(one => one.IsKnown)) { IsShare = true };
    }

    public async Task<IReadOnlyCollection<string>> ListGroupsAsync()
    {
        try
        {
            return [.. (await services.Groups.ListAsync()).Select(group => group.Id)];
        }
        catch (AdminHttpException)
        {
            // The groups only serve as suggestions for a misspelt name, so the reset can do without them.
            return [];
        }
    }

    public Task<IReadOnlyDictionary<string, int>> CountPartitionsAsync(IReadOnlyCollection<string> topics)
    {
        Dictionary<string, int> counts = [];
        foreach (string name in topics)
        {
            caller.Require(AclOperation.Read, AclResourceType.Topic, name);
            counts[name] = services.Image.Topics.TryGet(name, out TopicImage? topic) ? topic.Partitions.Count : 0;
        }

        return Task.FromResult<IReadOnlyDictionary<string, int>>(counts);
    }

    public async Task<IReadOnlyDictionary<TopicPartition, long>> ListOffsetsAsync(
        IReadOnlyCollection<TopicPartition> partitions, long timestamp) =>
        ByPartition(await services.Offsets.ListAsync(partitions.Select(one => (one.Topic, one.Partition)), timestamp));

    private static Dictionary<TopicPartition, long> ByPartition(
        IEnumerable<KeyValuePair<(string Topic, int Partition), long>> offsets) =>
        offsets.ToDictionary(one => new TopicPartition(one.Key.Topic, one.Key.Partition), one => one.Value);
}
