using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Topics;

/// <summary>Handles incremental (KIP-339) and legacy config changes, and the configs of new topics.</summary>
internal sealed class ConfigControl(ControllerState state)
{
    private enum Operation : sbyte
    {
        Set = 0,
        Delete = 1,
        Append = 2,
        Subtract = 3,
    }

    public ControllerDecision Alter(IncrementalAlterConfigsRequest request)
    {
        IncrementalAlterConfigsResponse response = new();
        List<VersionedRecord> records = [];
        HashSet<ConfigResource> repeated = Repeated(request.Resources.Select(Resource));
        // An unknown operation fails the whole request, as in Kafka.
        bool isValid = request.Resources.TrueForAll(static resource => resource.Configs.TrueForAll(
            static config => (Operation)config.ConfigOperation is >= Operation.Set and <= Operation.Subtract));
        foreach (IncrementalAlterConfigsRequest.AlterConfigsResource wanted in request.Resources)
        {
            ConfigResource resource = Resource(wanted);
            ApiError error = (isValid, repeated.Contains(resource)) switch
            {
                (false, _) => new(ErrorCode.UnknownServerError),
                (_, true) => Repeated(),
                _ => AlterIncrementally(wanted, resource, records),
            };
            response.Responses.Add(new IncrementalAlterConfigsResponse.AlterConfigsResourceResponse
            {
                ResourceType = wanted.ResourceType,
                ResourceName = wanted.ResourceName,
                ErrorCode = error.Code,
                ErrorMessage = error.Message,
            });
        }

        return Decide(request.ValidateOnly, records, response);
    }

    /// <summary>Handles legacy AlterConfigs, which resets all omitted keys to their defaults.</summary>
    public ControllerDecision Alter(AlterConfigsRequest request)
    {
        AlterConfigsResponse response = new();
        List<VersionedRecord> records = [];
        HashSet<ConfigResource> repeated = Repeated(request.Resources.Select(Resource));
        foreach (AlterConfigsRequest.AlterConfigsResource wanted in request.Resources)
        {
            ConfigResource resource = Resource(wanted);
            ApiError error = repeated.Contains(resource) ? Repeated() : Replace(wanted, resource, records);
            response.Responses.Add(new AlterConfigsResponse.AlterConfigsResourceResponse
            {
                ResourceType = wanted.ResourceType,
                ResourceName = wanted.ResourceName,
                ErrorCode = error.Code,
                ErrorMessage = error.Message,
            });
        }

        return Decide(request.ValidateOnly, records, response);
    }

    /// <summary>Validates the configs of a new topic and adds their records.</summary>
    public ApiError SetNewTopicConfigs(CreateTopicsRequest.CreatableTopic topic, List<VersionedRecord> records)
    {
        List<string> nulls = [.. topic.Configs.Where(config => config.Value is null).Select(config => config.Name)];
        if (nulls.Count > 0)
        {
            return new(
                ErrorCode.InvalidConfig,
                $"Null value not supported for topic configs: {string.Join(",", nulls)}");
        }

        SortedDictionary<string, string?> changes = new(StringComparer.Ordinal);
        foreach (CreateTopicsRequest.CreatableTopicConfig config in topic.Configs)
        {
            changes[config.Name] = config.Value;
        }

        return Apply(ConfigResource.Topic(topic.Name), changes, isNew: true, records);
    }

    private static ConfigResource Resource(IncrementalAlterConfigsRequest.AlterConfigsResource wanted) =>
        new((ConfigResourceType)wanted.ResourceType, wanted.ResourceName);

    private static ConfigResource Resource(AlterConfigsRequest.AlterConfigsResource wanted) =>
        new((ConfigResourceType)wanted.ResourceType, wanted.ResourceName);

    private static HashSet<ConfigResource> Repeated(IEnumerable<ConfigResource> resources)
    {
        HashSet<ConfigResource> seen = [];
        return [.. resources.Where(resource => !seen.Add(resource))];
    }

    private static ApiError Repeated() => new(ErrorCode.InvalidRequest, "Each resource must appear at most once.");

    private static bool IsList(ConfigResourceType type, string name) => type switch
    {
        ConfigResourceType.Topic => TopicConfigs.All.TryGet(name, out ConfigKey? key) && key.Type == ConfigType.List,
        ConfigResourceType.Broker => BrokerConfigs.Dynamic.TryGet(name, out ConfigKey? key)
            && key.Type == ConfigType.List,

        // Lists of groups and of client metrics can only be set as a whole.
        _ => false,
    };

    private static string? DefaultOf(ConfigResourceType type, string name) => type switch
    {
        ConfigResourceType.Topic => TopicConfigs.All.TryGet(name, out ConfigKey? key) ? key.Default : null,
        ConfigResourceType.Broker => BrokerConfigs.All.TryGet(name, out ConfigKey? key) ? key.Default : null,
        _ => null,
    };

    /// <summary>Appends the missing elements to a list, or removes one occurrence of each element.</summary>
    private static string UpdateList(string? old, Operation operation, string elements)
    {
        List<string> list = old is null ? [] : [.. old.Split(',', StringSplitOptions.RemoveEmptyEntries)];
        // Trailing commas are ignored. An empty string or an inner empty item is an empty element.
        string trimmed = elements.TrimEnd(',');
        foreach (string element in trimmed.Length == 0 && elements.Length > 0 ? [] : trimmed.Split(','))
        {
            if (operation == Operation.Subtract)
            {
                list.Remove(element);
            }
            else if (!list.Contains(element))
            {
                list.Add(element);
            }
        }

        return string.Join(',', list);
    }

    private ApiError AlterIncrementally(
        IncrementalAlterConfigsRequest.AlterConfigsResource wanted,
        ConfigResource resource,
        List<VersionedRecord> records)
    {
        IReadOnlyDictionary<string, string> current = state.Image.Configs.For(resource);
        SortedDictionary<string, string?> changes = new(StringComparer.Ordinal);
        foreach (IncrementalAlterConfigsRequest.AlterableConfig config in wanted.Configs)
        {
            Operation operation = (Operation)config.ConfigOperation;
            if (operation != Operation.Delete && config.Value is null)
            {
                return new(ErrorCode.InvalidRequest, $"Null value not supported for : {config.Name}");
            }

            if (operation is Operation.Append or Operation.Subtract && !IsList(resource.Type, config.Name))
            {
                return new(
                    ErrorCode.InvalidConfig,
                    $"Can't {(operation == Operation.Append ? "APPEND" : "SUBTRACT")} to key {config.Name} because its"
                    + " type is not LIST.");
            }

            if (!changes.TryAdd(config.Name, null))
            {
                return new(ErrorCode.InvalidRequest, "Error due to duplicate config keys");
            }

            current.TryGetValue(config.Name, out string? old);
            changes[config.Name] = operation switch
            {
                Operation.Set => config.Value,
                Operation.Delete => null,
                _ => UpdateList(old ?? DefaultOf(resource.Type, config.Name), operation, config.Value!),
            };
        }

        return Apply(resource, changes, isNew: false, records);
    }

    private ApiError Replace(
        AlterConfigsRequest.AlterConfigsResource wanted, ConfigResource resource, List<VersionedRecord> records)
    {
        SortedDictionary<string, string?> changes = new(StringComparer.Ordinal);
        foreach (AlterConfigsRequest.AlterableConfig config in wanted.Configs)
        {
            if (config.Value is null)
            {
                return new(ErrorCode.InvalidRequest, $"Null value not supported for : {config.Name}");
            }

            if (!changes.TryAdd(config.Name, config.Value))
            {
                return new(ErrorCode.InvalidRequest, "Error due to duplicate config keys");
            }
        }

        foreach (string name in state.Image.Configs.For(resource).Keys)
        {
            changes.TryAdd(name, null);
        }

        return Apply(resource, changes, isNew: false, records);
    }

    private ApiError Apply(
        ConfigResource resource,
        SortedDictionary<string, string?> changes,
        bool isNew,
        List<VersionedRecord> records)
    {
        IReadOnlyDictionary<string, string> current = state.Image.Configs.For(resource);
        if (current.ContainsKey(TopicConfigs.LiftedRetention)
            && changes.GetValueOrDefault("retention.ms", "-1") != "-1")
        {
            changes[TopicConfigs.LiftedRetention] = null;
        }

        SortedDictionary<string, string> after = new(StringComparer.Ordinal);
        foreach (KeyValuePair<string, string> stored in current)
        {
            if (ConfigRules.StoredValue(resource, stored, changes.Keys, state) is { } value)
            {
                after[stored.Key] = value;
            }
        }

        foreach ((string name, string? value) in changes)
        {
            if (CheckChange(resource, name, value) is { IsFailure: true } refused)
            {
                return refused;
            }

            after.Remove(name);
            if (value is not null)
            {
                after[name] = value;
            }
        }

        ApiError error = ConfigRules.Check(resource, after, state.Configs, state.Image.Configs);
        if (!error.IsFailure && !isNew)
        {
            error = CheckExists(resource);
        }

        if (error.IsFailure)
        {
            return error;
        }

        foreach ((string name, string? value) in changes)
        {
            current.TryGetValue(name, out string? old);
            // A broker's config gets a record even if its value is unchanged, because setting a key again makes the
            // brokers reload the file that it names.
            if (old != value || (resource.Type == ConfigResourceType.Broker && value is not null))
            {
                records.Add(new VersionedRecord(
                    new ConfigRecord
                    {
                        ResourceType = (sbyte)resource.Type,
                        ResourceName = resource.Name,
                        Name = name,
                        Value = value,
                    },
                    0));
            }
        }

        return ApiError.None;
    }

    private ApiError CheckChange(ConfigResource resource, string name, string? value)
    {
        if (value?.Length > short.MaxValue)
        {
            return new(
                ErrorCode.InvalidConfig,
                $"The configuration value cannot be added because it exceeds the maximum value size of "
                + $"{short.MaxValue} bytes.");
        }

        if (MirrorKeys.Covers(resource, name))
        {
            return new(ErrorCode.InvalidRequest, $"{name} is the state of a mirror. Use 'kraftsharp mirror'.");
        }

        // Deleting a key is allowed even if the key is not dynamic.
        if (resource.Type == ConfigResourceType.Broker && value is not null
            && BrokerConfigs.CheckDynamic([name], resource.IsDefault) is { } isFixed)
        {
            return new(ErrorCode.InvalidRequest, isFixed);
        }

        if (resource.Type != ConfigResourceType.Broker || name != FileSettings.MinInSync || !state.HasElr)
        {
            return ApiError.None;
        }

        if (!resource.IsDefault)
        {
            return new(
                ErrorCode.InvalidConfig, "Broker-level min.insync.replicas cannot be altered while ELR is enabled.");
        }

        return value is null
            ? new(ErrorCode.InvalidConfig, "Cluster-level min.insync.replicas cannot be removed while ELR is enabled.")
            : ApiError.None;
    }

    private ApiError CheckExists(ConfigResource resource)
    {
        if (resource.Type == ConfigResourceType.Topic && !state.Image.Topics.TryGet(resource.Name, out _))
        {
            return new(ErrorCode.UnknownTopicOrPartition, $"The topic '{resource.Name}' does not exist.");
        }

        bool isUnknownNode = resource is { Type: ConfigResourceType.Broker, IsDefault: false }
            && int.TryParse(resource.Name, out int id)
            && !state.Image.Cluster.Brokers.ContainsKey(id) && !state.Image.Cluster.Controllers.ContainsKey(id);
        return isUnknownNode
            ? new(ErrorCode.BrokerIdNotRegistered, $"No node with id {resource.Name} found.")
            : ApiError.None;
    }

    private ControllerDecision Decide(bool validateOnly, List<VersionedRecord> records, IApiMessage response) =>
        validateOnly ? ControllerDecision.ResponseOnly(response) : ElrReset.Following(records, response, state);
}
