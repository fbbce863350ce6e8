using KRaftSharp.Operations;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.V3;

/// <summary>Config routes for topics, single brokers and cluster-wide defaults.</summary>
internal sealed class ConfigRoutes(AdminServices services)
{
    private const int TopicsPerCall = 32;
    private const int BytesPerConfig = 400;
    private const int GarbagePerTopic = 40_000;

    private static readonly AdminQuery[] Paging = [AdminQuery.PageSize, AdminQuery.PageToken];
    private static readonly AdminQuery[] Changing = [AdminQuery.DryRun, EffectReview.Force];

    private static readonly AdminQuery Estimate = new(
        "estimate", "boolean", "In a dry run: return 200 with sentences, records and bytes if data can be deleted.");

    public IEnumerable<AdminRoute> Routes =>
    [
        .. Family("/topics/{topic_name}/configs", "a topic", Topic, Right.DescribeTopicConfigs,
            Right.AlterTopicConfigs, [AdminQuery.TopicId, .. Changing]),
        .. Family("/brokers/{broker_id}/configs", "a broker", Broker, Right.DescribeClusterConfigs,
            Right.AlterClusterConfigs, Changing),
        .. Family("/broker-configs", "all brokers", AllBrokers, Right.DescribeClusterConfigs,
            Right.AlterClusterConfigs, Changing),
        new("GET", V3Scope.Root + "/topics/-/configs", Right.PerItem, "The settings of all topics.", OfAllTopics)
        { Response = AdminJson.Default.V3ListConfigData, Query = Paging },
        new("GET", V3Scope.Root + "/brokers/-/configs", Right.DescribeClusterConfigs, "The settings of each broker.",
            OfEachBroker)
        { Response = AdminJson.Default.V3ListConfigData, Query = Paging },
    ];

    private AdminRoute[] Family(
        string path, string owner, Func<AdminCall, Resource> resource, Right read, Right change,
        AdminQuery[] changing) =>
    [
        new("GET", V3Scope.Root + path, read, $"The settings of {owner}.", call => ListAsync(call, resource))
        { Response = AdminJson.Default.V3ListConfigData, Query = Paging },
        new("POST", V3Scope.Root + path + ":alter", change,
            $"Changes settings of {owner} atomically. An entry with current is rejected with 409 unless the setting "
            + "has that value.",
            call => AlterAsync(call, resource))
        { Body = AdminJson.Default.AlterConfigsBody, Success = 204, Query = [.. changing, Estimate] },
        new("GET", V3Scope.Root + path + "/{name}", read, $"A setting of {owner}.",
            call => GetAsync(call, resource))
        { Response = AdminJson.Default.ConfigData },
        new("PUT", V3Scope.Root + path + "/{name}", change, $"Changes a setting of {owner}.",
            async call => await SetAsync(
                call, resource, (await call.ReadAsync(AdminJson.Default.UpdateConfigBody)).Value))
        { Body = AdminJson.Default.UpdateConfigBody, Success = 204, Query = changing },
        new("DELETE", V3Scope.Root + path + "/{name}", change,
            $"Resets a setting of {owner} to its default.", call => SetAsync(call, resource, null))
        { Success = 204, Query = changing },
    ];

    private async ValueTask<AdminResponse> ListAsync(AdminCall call, Func<AdminCall, Resource> of)
    {
        V3Scope scope = services.Scope(call);
        Resource resource = of(call);
        IReadOnlyList<DescribedConfig> configs = await services.Configs.DescribeAsync(resource.Type, resource.Name);
        return scope.List(
            $"{resource.Kind}List", configs, config => config.Name, config => View(scope, resource, config),
            AdminJson.Default.V3ListConfigData);
    }

    private async ValueTask<AdminResponse> GetAsync(AdminCall call, Func<AdminCall, Resource> of)
    {
        V3Scope scope = services.Scope(call);
        Resource resource = of(call);
        return AdminResponse.Ok(
            View(scope, resource, await FindAsync(resource, call.Route("name"))), AdminJson.Default.ConfigData);
    }

    private async ValueTask<AdminResponse> SetAsync(AdminCall call, Func<AdminCall, Resource> of, string? value)
    {
        services.Scope(call);
        Resource resource = of(call);

        // Reject an unknown topic key with 404. Look in the table first, because a broker describes an internal key
        // only while it is set.
        if (resource.Type == ConfigResourceType.Topic && !TopicConfigs.All.TryGet(call.Route("name"), out _))
        {
            await FindAsync(resource, call.Route("name"));
        }

        ConfigValueUpdate change = new(call.Route("name"), ConfigCalls.Resolve(call.Route("name"), value));
        return await ChangeAsync(call, resource, [change], call.IsDryRun);
    }

    private async ValueTask<AdminResponse> AlterAsync(AdminCall call, Func<AdminCall, Resource> of)
    {
        services.Scope(call);
        Resource resource = of(call);
        AlterConfigsBody body = await call.ReadAsync(AdminJson.Default.AlterConfigsBody);
        ConfigValueUpdate[] changes = [.. body.Data.Select(change => change.Operation switch
        {
            null or "SET" when change.Value is not null =>
                new ConfigValueUpdate(change.Name, ConfigCalls.Resolve(change.Name, change.Value)),
            "DELETE" => new ConfigValueUpdate(change.Name, null),
            null or "SET" => throw AdminHttpException.BadRequest($"{change.Name}: SET needs a value"),
            var other =>
                throw AdminHttpException.BadRequest($"{change.Name}: operation must be SET or DELETE, not {other}"),
        })];
        await ConfirmCurrentAsync(resource, [.. body.Data.Where(change => change.Current is not null)]);
        return await ChangeAsync(call, resource, changes, call.IsDryRun || body.ValidateOnly == true);
    }

    private async Task ConfirmCurrentAsync(Resource resource, AlterConfigBody[] changes)
    {
        if (changes.Length == 0)
        {
            return;
        }

        IReadOnlyList<DescribedConfig> configs = await services.Configs.DescribeAsync(
            resource.Type, resource.Name, Array.ConvertAll(changes, change => change.Name));
        string[] differences =
        [
            .. from change in changes
               join config in configs on change.Name equals config.Name
               where config.Value != change.Current
               select $"{config.Name} was changed to '{config.Value}' meanwhile",
        ];
        if (differences.Length > 0)
        {
            throw AdminHttpException.Outdated(string.Join(", and ", differences));
        }
    }

    private async Task<AdminResponse> ChangeAsync(
        AdminCall call, Resource resource, ConfigValueUpdate[] updates, bool isDryRun)
    {
        Client.Admin.ConfigResource target = new((Client.Admin.ConfigResourceType)resource.Type, resource.Name);
        await ConfigCalls.SuggestOnErrorAsync(
            target.Type, updates.Select(one => (one.Name, one.Value)),
            services.Configs.AlterAsync(resource.Type, resource.Name, updates, validateOnly: true));
        Client.Admin.ConfigChange[] changes = Array.ConvertAll(updates, update => update.Value is { } value
            ? Client.Admin.ConfigChange.Set(update.Name, value)
            : Client.Admin.ConfigChange.Delete(update.Name));
        DataLoss? loss = await services.Guards(call).EstimateAsync(target, changes);
        if (isDryRun && call.Flag(Estimate.Name) && loss is not null)
        {
            return AdminResponse.Ok(loss, FormJson.Default.DataLoss);
        }

        await services.Guards(call).ReviewAsync(target, changes, loss);
        if (!isDryRun)
        {
            await services.Configs.AlterAsync(resource.Type, resource.Name, updates, validateOnly: false);
        }

        return AdminResponse.NoContent;
    }

    private async ValueTask<AdminResponse> OfAllTopics(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        PageQuery page = new(call);
        IEnumerable<Resource> topics = call.Caller.VisibleTopics(services.Image, AclOperation.DescribeConfigs)
            .Select(topic => TopicResource(topic.Name)).Where(topic => page.MayBeAhead(KeyOf(topic, "")))
            .OrderBy(topic => KeyOf(topic, ""), StringComparer.Ordinal);
        call.Budget.Memory.Add(BytesPerConfig * page.Size);
        List<(Resource, DescribedConfig)> entries = [];
        foreach (Resource[] some in topics.Chunk(TopicsPerCall).TakeWhile(_ => entries.Count <= page.Size))
        {
            // The broker's work for this call runs outside any turn, so charge the caller for it here. The trivial turn
            // that follows makes a caller wait who has used up its share of CPU time.
            services.Budget.ShortTurns.Charge(call.Budget.Key, GarbagePerTopic * some.Length);
            string[] names = await call.Budget.RunAsync(() => Array.ConvertAll(some, one => one.Name));
            entries.AddRange(
                from topic in await services.Configs.DescribeAsync(ConfigResourceType.Topic, names)
                let resource = TopicResource(topic.Name)
                from config in topic.Configs
                where page.IsAhead(KeyOf(resource, config.Name))
                select (resource, config));
        }

        return ListAll(scope, "KafkaTopicConfigList", entries);
    }

    private async ValueTask<AdminResponse> OfEachBroker(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        var described = await services.Kafka.CallEachAsync(async broker =>
        {
            Resource resource = BrokerResource(broker);
            return (Resource: resource, Configs: await services.Configs.DescribeAsync(resource.Type, resource.Name));
        });
        return ListAll(scope, "KafkaBrokerConfigList", described.SelectMany(broker =>
            broker.Configs.Select(config => (broker.Resource, config))));
    }

    private static string KeyOf(Resource resource, string config) => $"{resource.Path}/{config}";

    private static AdminResponse ListAll(
        V3Scope scope, string kind, IEnumerable<(Resource Resource, DescribedConfig Config)> all) => scope.List(
            kind, all, entry => KeyOf(entry.Resource, entry.Config.Name),
            entry => View(scope, entry.Resource, entry.Config), AdminJson.Default.V3ListConfigData);

    private async Task<DescribedConfig> FindAsync(Resource resource, string name) =>
        await services.Configs.DescribeAsync(resource.Type, resource.Name, [name]) is [var config, ..]
            ? config
            : throw AdminHttpException.NotFound($"Config {name} does not exist for this resource");

    private Resource Topic(AdminCall call) => TopicResource(services.Scope(call).Topic(services.Image).Name);

    private Resource Broker(AdminCall call) => BrokerResource(ClusterRoutes.Broker(call, services.Image).Id);

    private static Resource AllBrokers(AdminCall call) =>
        new(ConfigResourceType.Broker, "", "KafkaClusterConfig", "broker-configs", []);

    private static Resource TopicResource(string name) => new(
        ConfigResourceType.Topic, name, "KafkaTopicConfig", $"topics/{V3Scope.Escape(name)}/configs", ["topic", name]);

    private static Resource BrokerResource(int id) => new(
        ConfigResourceType.Broker, $"{id}", "KafkaBrokerConfig", $"brokers/{id}/configs", ["broker", $"{id}"]);

    private static ConfigData View(V3Scope scope, Resource resource, DescribedConfig config) => new(
        resource.Kind,
        scope.Metadata(
            $"{resource.Path}/{V3Scope.Escape(config.Name)}", [.. resource.Names, "config", config.Name]),
        scope.ClusterId, config.Name, config.Value, config.IsDefault, config.IsReadOnly, config.IsSensitive,
        SourceName(config.Source),
        [.. config.Synonyms.Select(synonym =>
            new ConfigSynonymData(synonym.Name, synonym.Value, SourceName(synonym.Source)))])
    {
        TopicName = resource.Type == ConfigResourceType.Topic ? resource.Name : null,
        BrokerId = resource.Type == ConfigResourceType.Broker && int.TryParse(resource.Name, out int id) ? id : null,
        ConfigType = resource.Name.Length == 0 ? "BROKER" : null,
        InWords = ConfigUnits.InWords(config.Name, config.Value),
    };

    private static string SourceName(ConfigSource source) => source switch
    {
        ConfigSource.DynamicTopic => "DYNAMIC_TOPIC_CONFIG",
        ConfigSource.DynamicBroker => "DYNAMIC_BROKER_CONFIG",
        ConfigSource.DynamicDefaultBroker => "DYNAMIC_DEFAULT_BROKER_CONFIG",
        ConfigSource.StaticBroker => "STATIC_BROKER_CONFIG",
        ConfigSource.Default => "DEFAULT_CONFIG",
        ConfigSource.DynamicBrokerLogger => "DYNAMIC_BROKER_LOGGER_CONFIG",
        ConfigSource.ClientMetrics => "DYNAMIC_CLIENT_METRICS_CONFIG",
        ConfigSource.Group => "DYNAMIC_GROUP_CONFIG",
        _ => "UNKNOWN",
    };

    /// <summary>The config resource that a route addresses.</summary>
    private sealed record Resource(
        ConfigResourceType Type, string Name, string Kind, string Path, IReadOnlyList<string> Names);
}
