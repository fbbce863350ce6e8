using KRaftSharp.Broker.Peers;
using KRaftSharp.Client.Admin;
using KRaftSharp.Mirror.State;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;
using ConfigResource = KRaftSharp.Client.Admin.ConfigResource;
using SourceTopic = KRaftSharp.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KRaftSharp.Mirror.Sync;

/// <summary>The step of a <c>MirrorSync</c> round that copies the source's new topics, new partitions and topic configs
/// to this cluster.</summary>
internal sealed class TopicSync(SyncRound round)
{
    // The controller takes 10,000 records in a request. A topic has about 40 for itself and its configs.
    private const int MaxPartitionsPerRequest = 4000;
    private const int MaxTopicsPerRequest = 100;

    private readonly Dictionary<string, string> _foreign = [];
    private readonly Dictionary<string, string> _blocked = [];
    private readonly Dictionary<string, string> _configNotes = [];
    private Destination _here = new();

    /// <exception cref="MirrorException">The source or the controller does not respond.</exception>
    public async Task RunAsync()
    {
        List<SourceTopic> topics = round.Choose(await round.ReadSourceAsync(null), _foreign);
        _here = await round.Local.DescribeAsync();
        Dictionary<string, CopiedConfigs> configs = await ReadConfigsAsync(topics);
        FollowedConfigs followed = round.Configs();
        Dictionary<string, List<ConfigChange>> changes = configs.ToDictionary(
            one => one.Key, one => followed.Follow(ConfigResource.Topic(one.Key), one.Value.Values));
        await round.Notes.ReplaceAsync(round.Store, MirrorNotes.Set, followed.Notes);
        await AlterAsync(changes);
        await CreateAsync(topics.FindAll(topic => configs.ContainsKey(topic.Name!) && CountHere(topic) == 0), configs);
        await GrowAsync(topics);
        await InheritLacksAsync(topics);
        await round.Notes.ReplaceAsync(round.Store, MirrorNotes.Foreign, _foreign);
        await round.Notes.ReplaceAsync(round.Store, MirrorNotes.Blocked, _blocked);
        await round.Notes.ReplaceAsync(round.Store, MirrorNotes.Configs, _configNotes);
    }

    private static IEnumerable<List<SourceTopic>> InRequests(List<SourceTopic> topics, Func<SourceTopic, int> weight)
    {
        (List<SourceTopic> request, int count) = ([], 0);
        foreach (SourceTopic topic in topics)
        {
            if (request.Count == MaxTopicsPerRequest || count + weight(topic) > MaxPartitionsPerRequest)
            {
                yield return request;
                (request, count) = ([], 0);
            }

            request.Add(topic);
            count += weight(topic);
        }

        if (request.Count > 0)
        {
            yield return request;
        }
    }

    private async Task InheritLacksAsync(List<SourceTopic> topics)
    {
        foreach (SourceTopic topic in topics)
        {
            if (round.Topics.Find(topic.Name!) is { } copy)
            {
                await round.Store.InheritAsync(copy.TopicId, LackList.Decode(CopyOrigins.Of(topic)?.Lacks ?? default));
            }
        }
    }

    private int CountHere(SourceTopic topic) =>
        round.Node.Image.Topics.TryGet(topic.Name!, out TopicImage? ours) ? ours.Partitions.Count : 0;

    /// <summary>Returns the number of partitions that the next request adds.</summary>
    private int NextStep(SourceTopic topic) =>
        Math.Min(topic.Partitions.Count - CountHere(topic), MaxPartitionsPerRequest);

    private async Task<Dictionary<string, CopiedConfigs>> ReadConfigsAsync(List<SourceTopic> topics)
    {
        Dictionary<string, CopiedConfigs> configs = [];
        MirroredTopics ours = round.Topics;
        ILookup<string?, SourceTopic> byName = topics.ToLookup(topic => topic.Name);
        ILookup<bool, string> byDue = topics.Select(topic => topic.Name!)
            .ToLookup(name => ours.Find(name) is null || round.Rotation.IsDue(name, topics.Count));
        foreach (var kept in round.Notes.Of(MirrorNotes.Configs).IntersectBy(byDue[false], note => note.Key))
        {
            _configNotes[kept.Key] = kept.Value;
        }

        foreach ((string name, Outcome<IReadOnlyList<ConfigEntry>> result) in await round.ConfigsAsync(byDue[true]))
        {
            if ((result.IsOk || ours.Find(name) is null) && MirrorSurvey.StartingConfigs(result) is { } entries)
            {
                configs[name] = _here.ConfigsOf(MirrorSurvey.OriginalOf(byName[name].First(), entries));
                if (configs[name].Skipped is [_, ..] skipped)
                {
                    _configNotes[name] = $"Skipped unknown or invalid settings: {string.Join(", ", skipped)}";
                }
            }
            else if (result.Error != ErrorCode.UnknownTopicOrPartition)
            {
                // Without its configs, a new topic would have our retention and our cleanup policy.
                (ours.Find(name) is null ? _blocked : _configNotes)[name] =
                    result.Error == ErrorCode.TopicAuthorizationFailed
                        ? "The user is not authorized: it needs READ and DESCRIBE_CONFIGS on this topic of the source "
                            + "(TOPIC_AUTHORIZATION_FAILED)"
                        : $"Cannot read the source's settings: {result.Text}";
            }
        }

        return configs;
    }

    private async Task CreateAsync(List<SourceTopic> topics, Dictionary<string, CopiedConfigs> configs)
    {
        foreach (List<SourceTopic> some in InRequests(topics, NextStep))
        {
            round.Cancellation.ThrowIfCancellationRequested();
            CreateTopicsResponse response = await round.Store.CreateTopicsAsync(
                new CopyOwner(round.Mirror.Name),
                some.ConvertAll(topic => (NewTopic(topic, configs[topic.Name!]), topic.TopicId)));
            foreach (var result in response.Topics.Where(result => result.ErrorCode != ErrorCode.None))
            {
                (result.ErrorCode == ErrorCode.TopicAlreadyExists ? _foreign : _blocked)[result.Name] =
                    $"Cannot create the topic here: {result.ErrorMessage}";
            }
        }
    }

    private CreateTopicsRequest.CreatableTopic NewTopic(SourceTopic topic, CopiedConfigs configs)
    {
        (string, string)[] values = [.. configs.Values.Select(one => (one.Key, one.Value))];
        return topic.Name == SchemasTopic.Name
            ? PeerMessages.NewTopic(
                topic.Name, partitions: 1, _here.TopicReplicas[topic.Name], [.. values, TopicDefaults.CleanElections])
            : PeerMessages.NewTopic(
                topic.Name!, NextStep(topic), _here.FactorOf(MirrorSurvey.OriginalOf(topic, [])), values);
    }

    private async Task GrowAsync(List<SourceTopic> topics)
    {
        while (topics.FindAll(CanGrow) is [_, ..] small)
        {
            foreach (List<SourceTopic> some in InRequests(small, NextStep))
            {
                round.Cancellation.ThrowIfCancellationRequested();
                CreatePartitionsResponse response = await round.Store.CreatePartitionsAsync(round.Mirror.Name, new()
                {
                    Topics = some.ConvertAll(topic => new CreatePartitionsRequest.CreatePartitionsTopic
                    {
                        Name = topic.Name!,
                        Count = CountHere(topic) + NextStep(topic),
                        Assignments = null,
                    }),
                });
                foreach (var result in response.Results.Where(result => result.ErrorCode != ErrorCode.None))
                {
                    _blocked[result.Name] = $"Cannot add the source's new partitions here: {result.ErrorMessage}";
                }
            }
        }

        bool CanGrow(SourceTopic topic) => NextStep(topic) > 0 && !_blocked.ContainsKey(topic.Name!)
            && round.Topics.Find(topic.Name!) is { Phase: CopyPhase.Copying };
    }

    private async Task AlterAsync(Dictionary<string, List<ConfigChange>> changes)
    {
        MirroredTopics ours = round.Topics;
        string[] changed = [.. changes.Keys.Where(name => changes[name].Count > 0 && ours.Find(name) is not null)];
        foreach ((string name, string error) in await round.Local.AlterConfigsAsync(
            (await round.ConfirmAsync(changed)).Select(name => (ConfigResource.Topic(name), changes[name]))))
        {
            _configNotes[name] = $"Cannot copy the settings: {error}";
        }
    }
}
