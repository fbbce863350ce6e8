using KRaftSharp.Broker.Node;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Mirror.State;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Topics;
using SourceTopic = KRaftSharp.Protocol.Messages.MetadataResponse.MetadataResponseTopic;
using TieredTopics = KRaftSharp.Quorum.Configs.TieredTopics;

namespace KRaftSharp.Mirror.Sync;

/// <summary>Reads both clusters of a mirror for its plan: the list of what is copied, left out or lost
/// (<c>CopyPlan</c>). It changes nothing. A part that cannot be read becomes an item of the plan.</summary>
internal sealed class MirrorSurvey(SyncRound round)
{
    private readonly List<PlanItem> _gaps = [];

    private KafkaNode Node => round.Node;

    public static OriginalTopic OriginalOf(SourceTopic topic, IReadOnlyList<ConfigEntry> configs) =>
        new(topic.Name!, topic.Partitions.Count, topic.Partitions.Min(one => one.ReplicaNodes.Count), configs);

    /// <summary>Returns the configs with which a copy can begin, or null if it waits for the source or for a right.
    /// Without any config, it keeps all records.</summary>
    public static IReadOnlyList<ConfigEntry>? StartingConfigs(Outcome<IReadOnlyList<ConfigEntry>> read) =>
        read.Error switch
        {
            ErrorCode.None => read.Value,
            not ErrorCode.TopicAuthorizationFailed when Refusals.Has(read.Error) => [],
            _ => null,
        };

    /// <param name="isNew">True to check the choice of topics and the room too, as a new copy needs it.</param>
    /// <exception cref="MirrorException">The source does not tell its topics.</exception>
    public async Task<(Original Original, Destination Here)> ReadAsync(bool isNew)
    {
        List<SourceTopic> source = await round.ReadSourceAsync(null);
        string[] known = [.. source.Select(topic => topic.Name!), .. round.Topics.Own.Select(topic => topic.Name)];
        _gaps.AddRange(isNew ? PlanItem.Unmatched(round.Pattern, known, MirrorGaps.CheckChoice) : []);
        bool hasTransactions = source.Exists(topic => topic.Name == TopicNames.TransactionState);
        _gaps.AddRange(hasTransactions ? [ExactlyOnce.NoTransactionalIds] : []);
        _gaps.AddRange(source.Exists(topic => topic.Name == SchemasTopic.Name) ? [] : [SchemaReads.NoTopic]);
        Dictionary<string, string> foreign = [];
        List<SourceTopic> followed = round.Choose(source, foreign);
        _gaps.AddRange(foreign.Where(one => Selects(one.Key)).Select(one => MirrorGaps.NoCopy(one.Key, one.Value)));
        List<OriginalTopic> topics = await TopicsAsync(followed.FindAll(topic => Selects(topic.Name!)), isNew);
        bool comparesSchemas = source.Except(followed).Any(topic => topic.Name == SchemasTopic.Name);
        Original original = new(round.Pattern, topics)
        {
            Groups = await TryAsync("the source's groups", GroupsAsync([.. topics.Select(topic => topic.Name)])) ?? [],
            Acls = await TryAsync("the source's ACLs", round.Source.AclsAsync(new(), round.Cancellation)) ?? [],
            AclChoice = round.Mirror.CopiesAcls ? AclChoice.WithoutCluster : AclChoice.None,
            Schemas = comparesSchemas
                ? await TryAsync("the source's schemas", round.Source.SchemasAsync(round.Cancellation))
                : null,
        };
        return (original, await HereAsync(original, isNew));
    }

    private bool Selects(string topic) => round.Promoted?.Invoke(topic) != false;

    private async Task<List<OriginalTopic>> TopicsAsync(List<SourceTopic> chosen, bool withSizes)
    {
        var configs = await round.ConfigsAsync(chosen.Select(topic => topic.Name!));
        Dictionary<TopicPartition, long>? sizes = withSizes
            ? await TryAsync("the sizes of the source's topics", round.Source.SizesAsync(chosen, round.Cancellation))
            : null;
        _gaps.AddRange(configs.Where(one => !one.Value.IsOk)
            .Select(one => PlanItem.Unread($"the settings of topic {one.Key}", one.Value.Text)));
        return
        [
            .. chosen.Where(topic => StartingConfigs(configs[topic.Name!]) is not null)
                .OrderBy(topic => topic.Name, StringComparer.Ordinal)
                .Select(topic => OriginalOf(topic, StartingConfigs(configs[topic.Name!])!) with
                {
                    Sizes = sizes is null
                        ? []
                        : topic.Partitions.ConvertAll(
                            one => sizes.GetValueOrDefault(new(topic.Name!, one.PartitionIndex))),
                }),
        ];
    }

    private async Task<List<OriginalGroup>> GroupsAsync(HashSet<string> topics)
    {
        (List<GroupListing> listed, string? error) = await round.Source.ListGroupsAsync([], round.Cancellation);
        HashSet<string> ids = [.. listed.Select(one => one.Id)];
        List<CopiedGroup> unlisted = await CopiedGroup.ReadAsync(
            round.Local, topics, one => one.Type != GroupType.Share && !ids.Contains(one.Id));
        var offsets = await round.Source.OffsetsAsync(
            listed.Concat(unlisted.Select(one => GroupRequests.Unlisted(one.Id))), topics.Contains, isStable: false,
            round.Cancellation);
        _gaps.AddRange(new SourceGroups(offsets, error).Gaps());
        _gaps.AddRange(offsets.Where(one => !one.Value.IsOk)
            .Select(one => PlanItem.Unread($"the offsets of group {one.Key.Id}", one.Value.Text)));
        if (round.Promoted is not null)
        {
            _gaps.AddRange(await new SwitchedApplications(Node, topics).AtPromotionAsync(round, offsets));
        }

        return await round.Source.GroupsAsync(
            offsets.Where(one => one.Value is { IsOk: true, Value.Count: > 0 }).Select(one => one.Key),
            round.Cancellation);
    }

    private async Task<Destination> HereAsync(Original original, bool withRoom)
    {
        MirroredTopics ours = round.Topics;
        FollowedConfigs configs = round.Configs();
        var own = original.Topics.Where(topic => Node.Image.Topics.ByName.ContainsKey(topic.Name))
            .Select(topic => ConfigResource.Topic(topic.Name)).ToDictionary(topic => topic, configs.OwnOf);
        own.Values.ToList().ForEach(values => values.TryAdd(TieredTopics.EnableKey, "false"));
        foreach (ConfigResource group in original.Groups.Select(group => ConfigResource.Group(group.Id)))
        {
            own[group] = configs.OwnOf(group);
        }

        LocalCluster local = round.Local;
        return await local.DescribeAsync() with
        {
            OwnConfigs = own,
            OtherTopics = ours.Others(),
            Groups = original.Groups.Count > 0 ? await TryAsync("its groups", local.GroupsAsync()) ?? [] : [],
            GroupsMayMoveFirst = true,
            Acls = original.Acls.Count > 0 ? await TryAsync("its ACLs", local.AclsAsync()) ?? [] : [],
            Schemas = original.Schemas is null ? null : await TryAsync("its schemas", local.SchemasAsync()),
            Room = DiskRoom.Of(
                withRoom ? await TryAsync("its disks", local.DisksAsync()) ?? [] : [],
                topic => ours.Find(topic) is { IsFollowing: true }),
            Gaps = _gaps,
        };
    }

    private async Task<T?> TryAsync<T>(string part, Task<T> read)
        where T : class
    {
        try
        {
            return await read;
        }
        catch (MirrorException error) when (round.Promoted is null || !ErrorCodes.IsRetriable(error.Error))
        {
            // A cluster without an authorizer has no ACLs.
            _gaps.AddRange(error.Error == ErrorCode.SecurityDisabled ? [] : [PlanItem.Unread(part, error.Message)]);
            return null;
        }
    }
}
