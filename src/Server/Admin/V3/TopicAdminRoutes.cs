using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Server.Admin.Activity;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.V3;

/// <summary>Routes that list, create, grow and delete topics.</summary>
internal sealed class TopicAdminRoutes(AdminServices services)
{
    private const string Topics = V3Scope.Root + "/topics";
    private const string One = Topics + "/{topic_name}";
    private const int BrokerDefault = -1;

    private static readonly AdminQuery Operations =
        new("include_authorized_operations", "boolean", "List the caller's permissions on the topic.");

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", Topics, Right.PerItem, "All topics.", List)
        { Response = AdminJson.Default.V3ListTopicData, Query = [AdminQuery.PageSize, AdminQuery.PageToken] },
        new("POST", Topics, Right.PerItem, "Creates a topic.", Create)
        {
            Body = AdminJson.Default.CreateTopicBody, Response = AdminJson.Default.TopicData, Success = 201,
            OtherStatus = (200, "The dry run has passed."),
            Query = [AdminQuery.DryRun],
        },
        new("GET", One, Right.DescribeTopic, "A topic.", Get)
        { Response = AdminJson.Default.TopicData, Query = [Operations] },
        new("PATCH", One, Right.AlterTopic, "Increases the partition count of a topic.", Update)
        {
            Body = AdminJson.Default.UpdateTopicBody, Response = AdminJson.Default.TopicData,
            Query = [AdminQuery.TopicId, AdminQuery.DryRun, EffectReview.Force],
        },
        new("DELETE", One, Right.DeleteTopic, "Deletes a topic.", Delete)
        { Success = 204, Query = [AdminQuery.TopicId, AdminQuery.DryRun, EffectReview.Force] },
    ];

    private ValueTask<AdminResponse> List(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        return new(scope.List(
            "KafkaTopicList", call.Caller.VisibleTopics(services.Image), topic => topic.Name,
            topic => View(scope, topic), AdminJson.Default.V3ListTopicData));
    }

    private ValueTask<AdminResponse> Get(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        return new(AdminResponse.Ok(View(scope, scope.Topic(services.Image)), AdminJson.Default.TopicData));
    }

    private async ValueTask<AdminResponse> Create(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        CreateTopicBody body = await call.ReadAsync(AdminJson.Default.CreateTopicBody);
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = body.TopicName,
            NumPartitions = body.PartitionsCount ?? BrokerDefault,
            ReplicationFactor = body.ReplicationFactor ?? BrokerDefault,
        };
        foreach (ReplicasAssignmentBody assignment in body.ReplicasAssignments ?? [])
        {
            topic.NumPartitions = topic.ReplicationFactor = BrokerDefault;
            topic.Assignments.Add(new CreateTopicsRequest.CreatableReplicaAssignment
            {
                PartitionIndex = assignment.PartitionId,
                BrokerIds = [.. assignment.BrokerIds],
            });
        }

        foreach (NameValueBody config in body.Configs ?? [])
        {
            topic.Configs.Add(new CreateTopicsRequest.CreatableTopicConfig
            {
                Name = config.Name,
                Value = ConfigCalls.Resolve(config.Name, config.Value),
            });
        }

        bool isDryRun = call.IsDryRun || body.ValidateOnly == true;
        int replicas = topic switch
        {
            { Assignments: [var assigned, ..] } => assigned.BrokerIds.Count,
            { ReplicationFactor: BrokerDefault } =>
                new NewTopicDefaults(services.Effective, services.Node.Image).Replicas,
            _ => topic.ReplicationFactor,
        };
        call.Review(TopicEffects.OfCreation(body.TopicName).Concat(
            TopicEffects.OfMinIsr(body.TopicName, replicas, topic.Configs.Select(one => (one.Name, one.Value)))));
        await services.Topics.CreateAsync(topic, isDryRun);
        call.Review(await services.Guards(call).OfValidationAsync(
            body.TopicName, null, topic.Configs.Select(one => Client.Admin.ConfigChange.Set(one.Name, one.Value!))));
        string path = $"topics/{V3Scope.Escape(body.TopicName)}";
        if (isDryRun)
        {
            int partitions = body.ReplicasAssignments?.Count ?? body.PartitionsCount ?? 0;
            int factor = body.ReplicasAssignments is [var first, ..]
                ? first.BrokerIds.Count
                : body.ReplicationFactor ?? 0;
            return AdminResponse.Ok(View(scope, body.TopicName, "", partitions, factor), AdminJson.Default.TopicData);
        }

        TopicImage created = await services.WaitForAsync(image =>
            image.Topics.TryGet(body.TopicName, out TopicImage? found) ? found : null);
        return AdminResponse.Created(
            View(scope, created), AdminJson.Default.TopicData, scope.Related(path).Url);
    }

    private async ValueTask<AdminResponse> Update(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        UpdateTopicBody body = await call.ReadAsync(AdminJson.Default.UpdateTopicBody);
        string name = scope.Topic(services.Image).Name;
        call.Review(TopicEffects.OfGrowth(name));
        await services.Topics.GrowAsync(name, body.PartitionsCount, call.IsDryRun);
        TopicImage topic = call.IsDryRun
            ? scope.Topic(services.Image)
            : await services.WaitForAsync(image =>
                image.Topics.TryGet(name, out TopicImage? found) && found.Partitions.Count >= body.PartitionsCount
                    ? found
                    : null);
        return AdminResponse.Ok(View(scope, topic), AdminJson.Default.TopicData);
    }

    private async ValueTask<AdminResponse> Delete(AdminCall call)
    {
        V3Scope scope = services.Scope(call);
        TopicImage topic = scope.Topic(services.Image);
        await services.Guards(call).ReviewDeletionAsync(
            topic, written => new ActivityRoutes(services).WritersAsync(call, written));
        await services.Topics.DeleteAsync(topic.Id, call.IsDryRun);
        if (!call.IsDryRun)
        {
            await services.WaitForAsync(image => image.Topics.TryGet(topic.Id, out _) ? null : topic);
        }

        return AdminResponse.NoContent;
    }

    private static TopicData View(V3Scope scope, TopicImage topic) => View(
        scope, topic.Name, topic.Id.ToString(), topic.Partitions.Count,
        topic.Partitions.Values.FirstOrDefault()?.Replicas.Length ?? 0);

    private static TopicData View(V3Scope scope, string name, string id, int partitions, int factor)
    {
        string path = $"topics/{V3Scope.Escape(name)}";
        return new TopicData(
            scope.Metadata(path, "topic", name), scope.ClusterId, name, id, TopicNames.IsInternal(name), factor,
            partitions, scope.Related($"{path}/partitions"), scope.Related($"{path}/configs"),
            scope.Related($"{path}/partitions/-/reassignment"),
            scope.Call.Flag(Operations.Name) ? scope.Call.Caller.OperationsOn(AclResourceType.Topic, name) : []);
    }
}
