using System.Globalization;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Configs;

/// <summary>DescribeConfigs v1-4: topics, this broker and its loggers, the defaults of all brokers, groups, client
/// metrics. New in v1: synonyms; v3: types and documentation.</summary>
internal sealed class DescribeConfigsHandler(
    EffectiveConfigs configs, Func<MetadataImage> image, NodeLoggers loggers, int nodeId) : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request) =>
        new(Respond(context, (DescribeConfigsRequest)request));

    private DescribeConfigsResponse Respond(RequestContext context, DescribeConfigsRequest request)
    {
        MetadataImage current = image();
        DescribeConfigsResponse response = new();

        // All topics without configs of their own share one list of entries, and so do repeated resources. With many
        // topics, a copy for each would cause long pauses for garbage collection.
        Dictionary<(sbyte, string?), List<DescribeConfigsResponse.DescribeConfigsResourceResult>> shared = [];
        foreach (DescribeConfigsRequest.DescribeConfigsResource resource in request.Resources)
        {
            DescribeConfigsResponse.DescribeConfigsResult result = new()
            {
                ResourceType = resource.ResourceType,
                ResourceName = resource.ResourceName,
                ErrorMessage = "",
            };
            response.Results.Add(result);
            if (resource.ResourceType == (sbyte)ConfigResourceType.BrokerLogger)
            {
                ConfigError error = loggers.Describe(resource, result);
                result.ErrorCode = error.Code;
                result.ErrorMessage = error.Message ?? "";
                context.Counted(result);
                continue;
            }

            bool wantsAll = resource.ConfigurationKeys is not { Count: > 0 };
            var key = (resource.ResourceType, IsTopicWithDefaults(current, resource) ? null : resource.ResourceName);
            if (wantsAll && shared.TryGetValue(key, out var equal))
            {
                result.Configs = equal;
                context.Counted(result);
                continue;
            }

            IEnumerable<ConfigEntry> entries = Entries(current, resource, result);
            foreach (ConfigEntry entry in entries)
            {
                if (wantsAll || resource.ConfigurationKeys!.Contains(entry.Name))
                {
                    ConfigEntry shown = DynamicVariables.Masked(entry, current.Configs, nodeId);
                    result.Configs.Add(context.Counted(Describe(shown, request)));
                }
            }

            if (wantsAll && result.Configs.Count > 0)
            {
                shared[key] = result.Configs;
            }
        }

        return response;
    }

    private static bool IsTopicWithDefaults(
        MetadataImage current, DescribeConfigsRequest.DescribeConfigsResource resource) =>
        resource.ResourceType == (sbyte)ConfigResourceType.Topic && current.Topics.TryGet(resource.ResourceName, out _)
        && current.Configs.For(ConfigResource.Topic(resource.ResourceName)).Count == 0;

    private static bool TryParseId(string text, out int id) =>
        int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out id);

    private ConfigEntry WithDerivedDefault(ConfigEntry entry, MetadataImage current)
    {
        if (entry.Name != FileSettings.Replicas)
        {
            return entry;
        }

        // A controller that has not noted this broker's file is one of Apache Kafka, whose default is 1.
        NewTopicDefaults defaults = new(configs, current);
        int withoutOwn = entry.Value is null ? defaults.Replicas : defaults.DerivedReplicas;
        string value = (FileSettings.AreKnown(current, nodeId) ? withoutOwn : 1).ToString(CultureInfo.InvariantCulture);
        return entry with
        {
            Value = entry.Value ?? value,
            Synonyms = [.. entry.Synonyms, new(entry.Name, value, ConfigSource.Default)],
        };
    }

    private IEnumerable<ConfigEntry> Entries(
        MetadataImage current, DescribeConfigsRequest.DescribeConfigsResource resource,
        DescribeConfigsResponse.DescribeConfigsResult result)
    {
        string name = resource.ResourceName;
        switch ((ConfigResourceType)resource.ResourceType)
        {
            case ConfigResourceType.Topic when TopicNameRules.Check(name) is { } wrong:
                return Reject(result, ErrorCode.InvalidTopic, wrong);
            case ConfigResourceType.Topic when !current.Topics.TryGet(name, out _):
                return Reject(result, ErrorCode.UnknownTopicOrPartition, "");
            case ConfigResourceType.Topic:
                return configs.Topic(current.Configs, current.Configs.For(ConfigResource.Topic(name)));
            case ConfigResourceType.Broker when name.Length == 0:
                return EffectiveConfigs.DefaultBroker(current.Configs);
            case ConfigResourceType.Broker when TryParseId(name, out int id) && id == nodeId:
                return configs.Broker(DynamicVariables.WithAllStored(current.Configs, nodeId))
                    .Select(entry => WithDerivedDefault(entry, current))
                    .Concat(configs.Own(resource.ConfigurationKeys ?? []));
            case ConfigResourceType.Broker when TryParseId(name, out _):
                return Reject(result, ErrorCode.InvalidRequest,
                    $"Unexpected broker id, expected {nodeId} or empty string, but received {name}");
            case ConfigResourceType.Broker:
                return Reject(result, ErrorCode.InvalidRequest, $"Broker id must be an integer, but it is: {name}");
            case ConfigResourceType.Group when name.Length == 0:
                return Reject(result, ErrorCode.InvalidRequest, "Group name must not be empty");
            case ConfigResourceType.Group:
                return configs.Group(current.Configs, name);
            case ConfigResourceType.ClientMetrics when name.Length == 0:
                return Reject(
                    result, ErrorCode.InvalidRequest, "Client metrics subscription name must not be empty");
            case ConfigResourceType.ClientMetrics:
                return EffectiveConfigs.ClientMetrics(current.Configs, name);
            default:
                return Reject(result, ErrorCode.InvalidRequest, ErrorCodes.KafkaMessage(ErrorCode.InvalidRequest));
        }
    }

    private static ConfigEntry[] Reject(
        DescribeConfigsResponse.DescribeConfigsResult result, ErrorCode error, string message)
    {
        result.ErrorCode = error;
        result.ErrorMessage = message;
        return [];
    }

    private static DescribeConfigsResponse.DescribeConfigsResourceResult Describe(
        ConfigEntry entry, DescribeConfigsRequest request)
    {
        DescribeConfigsResponse.DescribeConfigsResourceResult described = new()
        {
            Name = entry.Name,
            Value = entry.IsSensitive ? null : entry.Value,
            ReadOnly = entry.IsReadOnly,
            ConfigSource = (sbyte)entry.Source,
            IsSensitive = entry.IsSensitive,
            ConfigType = (sbyte)entry.Key.Type,
            Documentation = request.IncludeDocumentation ? entry.Key.Doc : null,
        };
        if (request.IncludeSynonyms)
        {
            foreach (SourcedValue synonym in entry.Synonyms)
            {
                described.Synonyms.Add(new DescribeConfigsResponse.DescribeConfigsSynonym
                {
                    Name = synonym.Name,
                    Value = entry.IsSensitive ? null : synonym.Value,
                    Source = (sbyte)synonym.Source,
                });
            }
        }

        return described;
    }
}
