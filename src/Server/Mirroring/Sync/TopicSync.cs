using KRaftSharp.Broker.Mirroring.State;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Operations;
using KRaftSharp.Server.SchemaRegistry;
using ConfigResource = KRaftSharp.Quorum.Metadata.ConfigResource;
using SourceTopic = KRaftSharp.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KRaftSharp.Server.Mirroring.Sync;

/// <summary>Brings the new topics, new partitions and configs of a source here, once.</summary>
internal sealed class TopicSync(SyncRound round)
{
    // The controller takes 10,000 records in a request. A topic has about 40 for itself and its configs.
    private const int MaxPartitionsPerRequest = 4000;
    private const int MaxTopicsPerRequest = 100;

    private readonly Dictionary<string, string> _foreign = [];
    private readonly Dictionary<string, string> _blocked = [];
    private readonly Dictionary<string, string> _configNotes = [];

    /// <exception cref="MirrorException">The source or the controller does not respond, or a topic of a promotion is
    /// missing here.</exception>
    public async Task RunAsync()
    {
        List<SourceTopic> topics = Choose(await round.ReadSourceAsync(null));
        Dictionary<string, CopiedConfigs> configs = await ReadConfigsAsync(topics);
        await CreateAsync(topics.FindAll(topic => configs.ContainsKey(topic.Name!) && CountHere(topic) == 0), configs);
        await GrowAsync(topics);
        await AlterAsync(configs);
        await round.Notes.ReplaceAsync(round.Store, MirrorNotes.Foreign, _foreign);
        await round.Notes.ReplaceAsync(round.Store, MirrorNotes.Blocked, _blocked);
        await round.Notes.ReplaceAsync(round.Store, MirrorNotes.Configs, _configNotes);
        if (_blocked.Keys.FirstOrDefault(name => round.Promoted?.Invoke(name) == true) is { } missing)
        {
            throw new MirrorException(ErrorCode.PolicyViolation, $"Topic {missing} is not copied: {_blocked[missing]}");
        }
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

    private int CountHere(SourceTopic topic) =>
        round.Node.Image.Topics.TryGet(topic.Name!, out TopicImage? ours) ? ours.Partitions.Count : 0;

    /// <summary>Returns the number of partitions that the next request adds.</summary>
    private int NextStep(SourceTopic topic) =>
        Math.Min(topic.Partitions.Count - CountHere(topic), MaxPartitionsPerRequest);

    /// <summary>Returns the topics that are new or follow the source.</summary>
    private List<SourceTopic> Choose(List<SourceTopic> source)
    {
        MirroredTopics ours = round.Topics;
        List<SourceTopic> chosen = [];
        foreach (SourceTopic topic in source.Where(topic => round.Pattern.Matches(topic.Name!)))
        {
            if (ours.FindForeign(topic.Name!) is { } foreign)
            {
                _foreign[topic.Name!] = $"This cluster already has a topic {foreign}, which the mirror leaves alone. "
                    + "The copy starts if that topic is deleted";
            }
            else if (ours.Find(topic.Name!) is null || ours.Follows(topic.Name!, topic.TopicId))
            {
                chosen.Add(topic);
            }
        }

        return chosen;
    }

    private async Task<Dictionary<string, CopiedConfigs>> ReadConfigsAsync(List<SourceTopic> topics)
    {
        Dictionary<string, CopiedConfigs> configs = [];
        MirroredTopics ours = round.Topics;
        foreach ((string name, Outcome<CopiedConfigs> result) in
            await round.Source.ConfigsAsync(topics.Select(topic => topic.Name!), round.Cancellation))
        {
            if (result.IsOk)
            {
                configs[name] = result.Value;
                if (result.Value.Skipped is [_, ..] skipped)
                {
                    _configNotes[name] = $"Skipped unknown or invalid configs: {string.Join(", ", skipped)}";
                }
            }
            else if (result.Error != ErrorCode.UnknownTopicOrPartition)
            {
                // Without its configs, a new topic would have our retention and our cleanup policy.
                (ours.Find(name) is null ? _blocked : _configNotes)[name] =
                    result.Error == ErrorCode.TopicAuthorizationFailed
                        ? "The login is not authorized: it needs READ and DESCRIBE_CONFIGS on this topic of the source "
                            + "(TOPIC_AUTHORIZATION_FAILED)"
                        : $"Cannot read the source's configs: {result.Text}";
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
            ? SchemaTopicLog.NewTopic(round.Node, values)
            : PeerMessages.NewTopic(topic.Name!, NextStep(topic), replicationFactor: -1, values);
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

    private async Task AlterAsync(Dictionary<string, CopiedConfigs> configs)
    {
        MirroredTopics ours = round.Topics;
        ConfigsImage current = round.Node.Image.Configs;
        Dictionary<string, List<ConfigChange>> changes = configs.Where(one => ours.Find(one.Key) is not null)
            .Select(one => (one.Key, one.Value.ChangesFor(current.For(ConfigResource.Topic(one.Key)))))
            .Where(one => one.Item2.Count > 0).ToDictionary();
        foreach (string[] some in (await round.ConfirmAsync(changes.Keys)).Chunk(MaxTopicsPerRequest))
        {
            foreach ((string name, string error) in
                await round.Local.AlterConfigsAsync(some.Select(name => (name, changes[name]))))
            {
                _configNotes[name] = $"Cannot copy the configs: {error}";
            }
        }
    }
}
