using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Registry;
using ConfigSource = KRaftSharp.Quorum.Configs.ConfigSource;
using SchemaValidation = KRaftSharp.Quorum.Configs.SchemaValidation;
using TieredTopics = KRaftSharp.Quorum.Configs.TieredTopics;
using TieringKeys = KRaftSharp.Quorum.Configs.TieringKeys;

namespace KRaftSharp.Backup.Clusters;

/// <summary>Reads the facts that the plan of a restore needs from the target cluster: its defaults, topics, groups,
/// ACLs, schemas and free disk space. It changes nothing. If the cluster forbids or lacks a request, the plan names
/// that part as unread, and continues without it.</summary>
internal sealed class TargetSurvey(ClusterLink link, CancellationToken cancellation)
{
    private readonly List<PlanItem> _gaps = [];

    private KafkaAdmin Admin => link.Admin;

    /// <param name="others">The topics of the cluster that do not belong to the restore.</param>
    public async Task<Destination> ReadAsync(Original original, IReadOnlySet<string> others)
    {
        Dictionary<string, string> broker = await TryAsync("its brokers' settings", BrokerConfigsAsync) ?? [];

        // A trial is a request to create a topic that only validates. It shows the cluster's defaults, and needs no
        // right that the restore itself does not need.
        NewTopic plain = new(original.Topics[^1].NewName) { Partitions = 1 };
        Dictionary<string, string> tiered = new() { [TieredTopics.EnableKey] = "true", ["cleanup.policy"] = "delete" };
        bool hasStore = broker.TryGetValue(TieringKeys.Enable, out string? enabled)
            ? enabled == "true"
            : await TrialAsync(plain with { Configs = tiered }) is not null;
        int replicas = Math.Max(0, (int)((await TrialAsync(plain))?.ReplicationFactor ?? 0));
        Dictionary<string, int> existing = (await link.ListTopicsAsync(cancellation))
            .Where(topic => topic.Partitions.Count > 0)
            .ToDictionary(topic => topic.Name, topic => topic.Partitions[0].Replicas.Count);
        return new Destination
        {
            Defaults = new(broker, hasStore) { Refused = await RefusedValidationAsync(original, [.. existing.Keys]) },
            Replicas = replicas,
            MaxReplicas = await MaxReplicasAsync(plain, replicas, original.Topics.Max(topic => topic.Replicas)),
            TopicReplicas = existing,
            OtherTopics = others.Where(new TopicPattern(null).Matches).ToHashSet(),
            Groups = original.Groups.Count > 0 ? await TryAsync("its groups", GroupsAsync) ?? [] : [],
            OwnConfigs = await TryAsync("its groups' settings", () => GroupConfigsAsync(original)) ?? [],
            Acls = original.Acls.Count > 0 ? await TryAsync("its ACLs", AclsAsync) ?? [] : [],
            Schemas = original.Schemas is not null && others.Contains(SchemasTopic.Name)
                ? await TryAsync("its schemas", () => SchemaReads.ReadAsync(Admin, cancellation))
                : new SchemaIds(),
            Room = DiskRoom.Of(
                (await TryAsync("its disks", DisksAsync) ?? []).Values, topic => !others.Contains(topic)),
            Gaps = _gaps,
        };
    }

    /// <summary>Makes one attempt to read the log directories of all brokers.</summary>
    public async Task<Dictionary<(int Broker, string Path), LogDirDescription>> DisksAsync() =>
        (await Admin.Logs.DescribeDirsAsync(await BrokersAsync(), cancellation))
        .SelectMany(broker => broker.Value.Value.Select(dir => ((broker.Key, dir.Path), dir))).ToDictionary();

    private async Task<int[]> BrokersAsync() =>
        [.. (await Admin.Cluster.DescribeAsync(cancellation: cancellation)).Brokers.Select(broker => broker.Id)];

    private async Task<Dictionary<string, string>> BrokerConfigsAsync() =>
        (await Admin.Configs.DescribeAsync(ConfigResource.Broker((await BrokersAsync())[0]), cancellation))
        .Where(entry => entry.Value is not null).ToDictionary(entry => entry.Name, entry => entry.Value!);

    private Task<IReadOnlyList<GroupListing>> GroupsAsync() => Admin.Groups.ListAsync(cancellation: cancellation);

    private async Task<AclBinding[]> AclsAsync() =>
        Array.ConvertAll(await ClusterRights.ReadAclsAsync(Admin, cancellation), acl => acl.ToBinding());

    private async Task<Dictionary<ConfigResource, Dictionary<string, string>>> GroupConfigsAsync(Original original)
    {
        IEnumerable<ConfigResource> groups =
            original.Groups.Where(group => group.Configs?.Count > 0).Select(group => ConfigResource.Group(group.Id));
        return (await Admin.Configs.DescribeAsync(groups, new(), cancellation)).ToDictionary(
            group => group.Key,
            group => group.Value.Value.Where(entry => entry is { Source: (sbyte)ConfigSource.Group, Value: not null })
                .ToDictionary(entry => entry.Name, entry => entry.Value!));
    }

    // Apache Kafka and releases before 0.7 do not know the configs of a validated topic. If the cluster refuses the
    // trial itself, the configs stay, and the check of the whole topic gives the verdict.
    private async Task<HashSet<(string, string)>> RefusedValidationAsync(Original original, HashSet<string> existing)
    {
        ConfigTrials trials = new(link, existing, cancellation);
        HashSet<(string, string)> refused = [];
        foreach (OriginalTopic topic in original.Topics)
        {
            Dictionary<string, string> configs = CopiedConfigs.Of(topic.Configs, ClusterDefaults.BuiltIn).Values
                .Where(config => SchemaValidation.IsKey(config.Key)).ToDictionary();
            NewTopic trial = new(topic.NewName) { Partitions = 1, Configs = configs };
            if (configs.Count > 0 && await Refusals.CatchAsync(trials.RefusedAsync(trial)) is { IsOk: true } reasons)
            {
                refused.UnionWith(reasons.Value.Keys.Select(key => (key, configs[key])));
            }
        }

        return refused;
    }

    // Finds the highest replication factor that the cluster accepts, by trying to create a topic with validateOnly. The
    // number of brokers is not enough, because some can be cordoned, and a policy can set a limit.
    private async Task<int> MaxReplicasAsync(NewTopic topic, int byDefault, int wanted)
    {
        int most = byDefault > 0 ? Math.Min(wanted, (await link.RetryAsync(BrokersAsync, cancellation)).Length) : 0;
        while (most > byDefault && await TrialAsync(topic with { ReplicationFactor = (short)most }) is null)
        {
            most--;
        }

        return most;
    }

    private Task<CreatedTopic?> TrialAsync(NewTopic topic) => link.RetryAsync(
        async () => (await Admin.Topics.CreateAsync([topic], validateOnly: true, cancellation))[topic.Name] is var trial
            && (trial.IsOk || ErrorCodes.IsRetriable(trial.Error))
                ? trial.Value
                : null,
        cancellation);

    private async Task<T?> TryAsync<T>(string part, Func<Task<T>> read)
        where T : class
    {
        try
        {
            return (await link.TryAsync(read, cancellation)).Value;
        }
        catch (KafkaException error)
        {
            _gaps.Add(PlanItem.Unread(part, error.Message));
            return null;
        }
    }
}
