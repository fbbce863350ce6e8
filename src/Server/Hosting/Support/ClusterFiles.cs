using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Server.Admin.Json;
using ConfigEntry = KRaftSharp.Client.Admin.ConfigEntry;
using ConfigSource = KRaftSharp.Quorum.Configs.ConfigSource;

namespace KRaftSharp.Server.Hosting;

/// <summary>Adds what a running cluster reports to a support bundle.</summary>
/// <param name="connect">Creates a client. Each file gets its own, because a broker serves the requests of a
/// connection in turn, and several of them wait for an unresponsive node.</param>
internal sealed class ClusterFiles(SupportBundle bundle, Func<KafkaAdmin> connect)
{
    private const int MaxEvents = 10_000;

    private delegate Task<T> Ask<T>(KafkaAdmin admin, CancellationToken cancellation);

    /// <summary>A document, and what it lacks.</summary>
    private sealed record Part(string Json, params string[] Gaps);

    public Task AddAsync() => Task.WhenAll(
        AddAsync("health", "the health check", async (admin, cancellation) =>
            new Part(Encoding.UTF8.GetString(await AskAsync(admin, OwnMessages.Health, [], cancellation)))),
        AddAsync("brokers", "the cluster id and the brokers", SupportJson.Default.ClusterDescription,
            (admin, cancellation) => admin.Cluster.DescribeAsync(includeFenced: true, cancellation)),
        AddAsync("quorum", "the leader and the replicas of the quorum", SupportJson.Default.QuorumDescription,
            (admin, cancellation) => admin.Quorum.DescribeAsync(cancellation)),
        AddAsync("features", "the feature levels", SupportJson.Default.FeatureDescription,
            (admin, cancellation) => admin.Cluster.DescribeFeaturesAsync(cancellation)),
        AddAsync("topics", "the leaders and replicas of the partitions", SupportJson.Default.IReadOnlyListTopicView,
            (admin, cancellation) => admin.Topics.ListAsync(includeInternal: true, cancellation)),
        AddAsync("groups", "the groups and their states", SupportJson.Default.IReadOnlyListGroupListing,
            (admin, cancellation) => admin.Groups.ListAsync(cancellation: cancellation)),
        AddAsync("broker-settings", "the brokers' settings that are not defaults", BrokerSettingsAsync),
        AddAsync("topic-settings", "the topics' own settings", TopicSettingsAsync),
        AddAsync("events", "the newest events", (admin, cancellation) =>
            ActivityAsync(admin, new(Limit: MaxEvents), cancellation)),
        AddAsync("clients", "the clients and their last errors", (admin, cancellation) =>
            ActivityAsync(admin, new(WantsClients: true), cancellation)),
        AddNodesAsync());

    private static async Task<byte[]> AskAsync(
        KafkaAdmin admin, OwnMessage<byte[], byte[]> message, byte[] question, CancellationToken cancellation) =>
        await admin.Cluster.AskAsync(message, question, cancellation)
        ?? throw new InvalidDataException("the brokers run Apache Kafka or an older release");

    private static async Task<Part> ActivityAsync(KafkaAdmin admin, ActivityQuery query, CancellationToken cancellation)
    {
        byte[] question = JsonSerializer.SerializeToUtf8Bytes(query, ActivityJson.Default.ActivityQuery);
        byte[] json = await AskAsync(admin, OwnMessages.ClusterActivity, question, cancellation);
        IReadOnlyList<ActivitySource> nodes = query.WantsClients
            ? JsonSerializer.Deserialize(json, ActivityJson.Default.ClientsData)!.Nodes
            : JsonSerializer.Deserialize(json, ActivityJson.Default.EventsData)!.Nodes;
        return new(
            Encoding.UTF8.GetString(json),
            [.. from one in nodes where one.Problem is not null select $"node {one.Node} {one.Problem}"]);
    }

    private static async Task<Part> BrokerSettingsAsync(KafkaAdmin admin, CancellationToken cancellation)
    {
        ClusterDescription cluster = await admin.Cluster.DescribeAsync(cancellation: cancellation);
        return await SettingsAsync(
            admin, cluster.Brokers.Select(one => ConfigResource.Broker(one.Id)), one => !one.IsDefault, cancellation);
    }

    private static async Task<Part> TopicSettingsAsync(KafkaAdmin admin, CancellationToken cancellation)
    {
        var topics = await admin.Topics.ListAsync(includeInternal: true, cancellation);
        return await SettingsAsync(
            admin, topics.Select(one => ConfigResource.Topic(one.Name)),
            one => (ConfigSource)one.Source == ConfigSource.DynamicTopic, cancellation);
    }

    private static async Task<Part> SettingsAsync(
        KafkaAdmin admin, IEnumerable<ConfigResource> resources, Func<ConfigEntry, bool> isWanted,
        CancellationToken cancellation)
    {
        var results = await admin.Configs.DescribeAsync(resources, new ConfigDetail(), cancellation);
        Dictionary<string, Dictionary<string, string?>> settings = results.Where(one => one.Value.IsOk).ToDictionary(
            one => one.Key.Name,
            one => one.Value.Value.Where(isWanted).ToDictionary(
                entry => entry.Name, entry => entry.IsSensitive ? Secrets.Hidden : entry.Value));
        return new(
            JsonSerializer.Serialize(settings, SupportJson.Default.DictionaryStringDictionaryStringString),
            [
                .. from one in results
                   where !one.Value.IsOk
                   group one by one.Value.Error into same
                   let first = same.First()
                   select $"{same.Count()} of {results.Count} failed, such as {first.Key.Name}: {first.Value.Text}",
            ]);
    }

    private Task AddAsync<T>(string name, string description, JsonTypeInfo<T> type, Ask<T> ask) => AddAsync(
        name, description,
        async (admin, cancellation) => new Part(JsonSerializer.Serialize(await ask(admin, cancellation), type)));

    private async Task AddAsync(string name, string description, Ask<Part> ask)
    {
        string path = $"cluster/{name}.json";
        if (await TryAskAsync(path, description, ask) is { } part)
        {
            bundle.Add(new(path, description, part.Json, part.Gaps is [] ? null : string.Join("; ", part.Gaps)));
        }
    }

    private async Task<T?> TryAskAsync<T>(string name, string description, Ask<T> ask)
        where T : class
    {
        await using KafkaAdmin admin = connect();
        return await bundle.TryReadAsync(name, description, cancellation => ask(admin, cancellation));
    }

    private async Task AddNodesAsync()
    {
        const string Description = "version, status, settings and server log";
        NodeAnswer[]? answers = await TryAskAsync("nodes/", Description, async (admin, cancellation) =>
            JsonSerializer.Deserialize(
                await AskAsync(admin, OwnMessages.ClusterReport, [], cancellation),
                SupportJson.Default.NodeAnswerArray)!);
        foreach ((int id, NodeReport? report, string? problem) in answers ?? [])
        {
            string folder = $"nodes/{id}/";
            if (report is null)
            {
                bundle.Add(new(folder, Description, null, $"node {id} {problem}"));
                continue;
            }

            string platform = JsonSerializer.Serialize(report.Platform, SupportJson.Default.Platform);
            bundle.Add(new(folder + "version.json", "the node's version and system", platform));
            bundle.Add(new(folder + "status.json", "its load, memory, disks and failures", report.Status));
            bundle.Add(new(folder + "settings.properties", "the settings of its start", report.Settings));
            bundle.Add(new(folder + "server.log", "its newest log lines since its start", report.Log));
        }
    }
}
