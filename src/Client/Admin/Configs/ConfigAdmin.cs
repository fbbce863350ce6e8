using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin;

/// <summary>Reads and alters configurations.</summary>
/// <remarks>Requests about one broker go to that broker. Other requests go to any broker.</remarks>
public sealed class ConfigAdmin
{
    private readonly AdminCalls _calls;

    internal ConfigAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>Returns all configs of a resource, including defaults, sorted by name.</summary>
    /// <exception cref="KafkaException">The resource does not exist, or no broker responded.</exception>
    public Task<IReadOnlyList<ConfigEntry>> DescribeAsync(
        ConfigResource resource, CancellationToken cancellation = default) =>
        DescribeAsync([resource], new ConfigDetail(), cancellation).SingleValueAsync();

    /// <summary>Returns the configs of each resource.</summary>
    public Task<IReadOnlyDictionary<ConfigResource, Outcome<IReadOnlyList<ConfigEntry>>>> DescribeAsync(
        IEnumerable<ConfigResource> resources, ConfigDetail detail, CancellationToken cancellation = default) =>
        EachAsync<IReadOnlyList<ConfigEntry>, DescribeConfigsResponse>(
            resources,
            requested => new DescribeConfigsRequest
            {
                IncludeSynonyms = detail.Synonyms,
                IncludeDocumentation = detail.Documentation,
                Resources = [.. requested.Select(resource => new DescribeConfigsRequest.DescribeConfigsResource
                {
                    ResourceType = (sbyte)resource.Type,
                    ResourceName = resource.Name,
                    ConfigurationKeys = detail.Keys is null ? null : [.. detail.Keys],
                })],
            },
            response => response.Results.Select(result => (
                new ConfigResource((ConfigResourceType)result.ResourceType, result.ResourceName),
                Outcome.Of(result.ErrorCode, result.ErrorMessage, Entries(result.Configs)))),
            cancellation);

    /// <summary>Changes the given keys of a resource and keeps the others (KIP-339).</summary>
    /// <exception cref="KafkaException">A value is invalid, or no broker responded.</exception>
    public Task AlterAsync(
        ConfigResource resource, IEnumerable<ConfigChange> changes, bool validateOnly = false,
        CancellationToken cancellation = default) => AlterEachAsync(
            new Dictionary<ConfigResource, IReadOnlyCollection<ConfigChange>> { [resource] = [.. changes] },
            validateOnly, cancellation).SingleValueAsync();

    /// <summary>Changes the given keys of each resource and keeps the others (KIP-339).</summary>
    public Task<IReadOnlyDictionary<ConfigResource, Outcome>> AlterAsync(
        IReadOnlyDictionary<ConfigResource, IReadOnlyCollection<ConfigChange>> changes, bool validateOnly = false,
        CancellationToken cancellation = default) =>
        AlterEachAsync(changes, validateOnly, cancellation).WithoutValuesAsync();

    /// <summary>Sets the given keys of each resource and resets all others to their defaults.</summary>
    /// <remarks>Uses AlterConfigs, which also works with brokers before KIP-339.</remarks>
    public Task<IReadOnlyDictionary<ConfigResource, Outcome>> ReplaceAsync(
        IReadOnlyDictionary<ConfigResource, IReadOnlyDictionary<string, string>> configs, bool validateOnly = false,
        CancellationToken cancellation = default) => EachAsync<bool, AlterConfigsResponse>(
            configs.Keys,
            requested => new AlterConfigsRequest
            {
                ValidateOnly = validateOnly,
                Resources = [.. requested.Select(resource => new AlterConfigsRequest.AlterConfigsResource
                {
                    ResourceType = (sbyte)resource.Type,
                    ResourceName = resource.Name,
                    Configs = [.. configs[resource].Select(
                        pair => new AlterConfigsRequest.AlterableConfig { Name = pair.Key, Value = pair.Value })],
                })],
            },
            response => response.Responses.Select(result => (
                new ConfigResource((ConfigResourceType)result.ResourceType, result.ResourceName),
                Items.Done(result.ErrorCode, result.ErrorMessage))),
            cancellation).WithoutValuesAsync();

    /// <summary>Lists the config resources of the given types; by default of all types (KIP-1142).</summary>
    public Task<IReadOnlyList<ConfigResource>> ListResourcesAsync(
        IEnumerable<ConfigResourceType>? types = null, CancellationToken cancellation = default) =>
        _calls.AnyAsync<ListConfigResourcesResponse, IReadOnlyList<ConfigResource>>(
            new ListConfigResourcesRequest { ResourceTypes = [.. (types ?? []).Select(type => (sbyte)type)] },
            response => Outcome.Of<IReadOnlyList<ConfigResource>>(
                response.ErrorCode, null,
                [.. response.ConfigResources.Select(resource => new ConfigResource(
                    (ConfigResourceType)resource.ResourceType, resource.ResourceName))]),
            cancellation);

    internal static IncrementalAlterConfigsRequest AlterRequest(
        IEnumerable<(ConfigResource Resource, IEnumerable<ConfigChange> Changes)> resources, bool validateOnly) => new()
        {
            ValidateOnly = validateOnly,
            Resources = [.. resources.Select(one => new IncrementalAlterConfigsRequest.AlterConfigsResource
            {
                ResourceType = (sbyte)one.Resource.Type,
                ResourceName = one.Resource.Name,
                Configs = [.. one.Changes.Select(change => new IncrementalAlterConfigsRequest.AlterableConfig
                {
                    Name = change.Name,
                    ConfigOperation = (sbyte)change.Operation,
                    Value = change.Value,
                })],
            })],
        };

    private Task<IReadOnlyDictionary<ConfigResource, Outcome<bool>>> AlterEachAsync(
        IReadOnlyDictionary<ConfigResource, IReadOnlyCollection<ConfigChange>> changes, bool validateOnly,
        CancellationToken cancellation) => EachAsync<bool, IncrementalAlterConfigsResponse>(
            changes.Keys,
            requested => AlterRequest(requested.Select(one => (one, changes[one].AsEnumerable())), validateOnly),
            response => response.Responses.Select(result => (
                new ConfigResource((ConfigResourceType)result.ResourceType, result.ResourceName),
                Items.Done(result.ErrorCode, result.ErrorMessage))),
            cancellation);

    private async Task<IReadOnlyDictionary<ConfigResource, Outcome<TValue>>> EachAsync<TValue, TResponse>(
        IEnumerable<ConfigResource> resources,
        Func<IReadOnlyList<ConfigResource>, IApiMessage> buildRequest,
        Func<TResponse, IEnumerable<(ConfigResource, Outcome<TValue>)>> read,
        CancellationToken cancellation)
        where TResponse : class, IApiMessage
    {
        ILookup<bool, ConfigResource> ofBroker = resources.ToLookup(resource => BrokerOf(resource) is not null);
        IReadOnlyDictionary<ConfigResource, Outcome<TValue>>[] parts = await Task.WhenAll(
            _calls.EachAsync(
                ofBroker[false],
                new ItemCall<ConfigResource, TValue, TResponse>(
                    new AnyRoute<ConfigResource>(), buildRequest, (response, _) => read(response)),
                cancellation),
            _calls.EachAsync(
                ofBroker[true],
                new ItemCall<ConfigResource, TValue, TResponse>(
                    new BrokerRoute<ConfigResource>(_calls.Cluster, resource => BrokerOf(resource)!.Value),
                    buildRequest,
                    (response, _) => read(response)),
                cancellation)).NoContext();
        return parts.SelectMany(part => part).ToDictionary();
    }

    private static int? BrokerOf(ConfigResource resource) =>
        resource.Type is ConfigResourceType.Broker or ConfigResourceType.BrokerLogger
        && int.TryParse(resource.Name, out int id)
            ? id
            : null;

    private static IReadOnlyList<ConfigEntry> Entries(
        IEnumerable<DescribeConfigsResponse.DescribeConfigsResourceResult> configs) =>
        [.. configs.OrderBy(config => config.Name, StringComparer.Ordinal).Select(
            config => new ConfigEntry(
                config.Name, config.Value, config.ConfigSource, config.ReadOnly, config.IsSensitive)
            {
                Documentation = config.Documentation,
                Synonyms = [.. config.Synonyms.Select(
                    synonym => new ConfigSynonym(synonym.Name, synonym.Value, synonym.Source))],
            })];
}
