using System.Text;
using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin;

/// <summary>Admin operations on brokers, API versions and features.</summary>
public sealed class ClusterAdmin
{
    private readonly AdminCalls _calls;

    internal ClusterAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>Returns the cluster id and the brokers.</summary>
    /// <param name="includeFenced">True to include fenced brokers (KIP-1073). Older brokers ignore it.</param>
    public async Task<ClusterDescription> DescribeAsync(
        bool includeFenced = false, CancellationToken cancellation = default)
    {
        try
        {
            return await DescribeOnceAsync(new DescribeClusterRequest
            {
                IncludeFencedBrokers = includeFenced,
                EndpointType =
                    _calls.UsesControllers ? ControllerLookup.ControllerEndpoints : ControllerLookup.BrokerEndpoints,
            }).NoContext();
        }
        catch (KafkaException error) when (includeFenced && error.Code == ErrorCode.UnsupportedVersion)
        {
            return await DescribeAsync(includeFenced: false, cancellation).NoContext();
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnsupportedVersion)
        {
            // Brokers without DescribeCluster (KIP-700) return the same facts in Metadata.
            return await _calls.AnyAsync<MetadataResponse, ClusterDescription>(
                new MetadataRequest { Topics = [] },
                response => Outcome.Of(response.ErrorCode, null, new ClusterDescription(
                    response.ClusterId ?? "", response.ControllerId,
                    [.. response.Brokers.OrderBy(broker => broker.NodeId).Select(
                        broker => new BrokerNode(broker.NodeId, broker.Host, broker.Port, broker.Rack))])),
                cancellation).NoContext();
        }

        Task<ClusterDescription> DescribeOnceAsync(DescribeClusterRequest request) =>
            _calls.AnyAsync<DescribeClusterResponse, ClusterDescription>(
                request,
                result => Outcome.Of(result.ErrorCode, result.ErrorMessage, new ClusterDescription(
                    result.ClusterId, result.ControllerId,
                    [.. result.Brokers.OrderBy(broker => broker.BrokerId).Select(
                        broker => new BrokerNode(broker.BrokerId, broker.Host, broker.Port, broker.Rack))])
                {
                    Fenced = [.. result.Brokers.Where(broker => broker.IsFenced).Select(broker => broker.BrokerId)],
                }),
                cancellation);
    }

    /// <summary>Returns the API versions that an arbitrary broker supports.</summary>
    public Task<IReadOnlyList<ApiRange>> DescribeApisAsync(CancellationToken cancellation = default) =>
        _calls.AnyAsync<ApiVersionsResponse, IReadOnlyList<ApiRange>>(ApiVersions(), Apis, cancellation);

    /// <summary>Returns the API versions that the given broker supports.</summary>
    public Task<IReadOnlyList<ApiRange>> DescribeApisAsync(int brokerId, CancellationToken cancellation = default) =>
        _calls.BrokerAsync<ApiVersionsResponse, IReadOnlyList<ApiRange>>(brokerId, ApiVersions(), Apis, cancellation);

    /// <summary>Returns the finalized features and the levels that the responding broker supports (KIP-584).</summary>
    public Task<FeatureDescription> DescribeFeaturesAsync(CancellationToken cancellation = default) =>
        _calls.AnyAsync<ApiVersionsResponse, FeatureDescription>(ApiVersions(), Features, cancellation);

    /// <summary>Changes feature levels atomically (KIP-584, KIP-1022).</summary>
    /// <exception cref="KafkaException">The controller rejected an update.</exception>
    public async Task UpdateFeaturesAsync(
        IEnumerable<FeatureUpdate> updates, bool validateOnly = false, CancellationToken cancellation = default) =>
        await _calls.AnyAsync<UpdateFeaturesResponse, bool>(
            new UpdateFeaturesRequest
            {
                TimeoutMs = _calls.TimeoutMs,
                ValidateOnly = validateOnly,
                FeatureUpdates = [.. updates.Select(update => new UpdateFeaturesRequest.FeatureUpdateKey
                {
                    Feature = update.Feature,
                    MaxVersionLevel = update.Level,
                    UpgradeType = (sbyte)update.Type,
                })],
            },
            response => response.Results.Find(result => result.ErrorCode != ErrorCode.None) is { } failed
                ? Items.Done(failed.ErrorCode, failed.ErrorMessage)
                : Items.Done(response.ErrorCode, response.ErrorMessage),
            cancellation).NoContext();

    /// <summary>Removes the registration of a decommissioned broker.</summary>
    /// <exception cref="KafkaException">The broker is not registered.</exception>
    public async Task UnregisterBrokerAsync(int id, CancellationToken cancellation = default) =>
        await _calls.AnyAsync<UnregisterBrokerResponse, bool>(
            new UnregisterBrokerRequest { BrokerId = id },
            response => Items.Done(response.ErrorCode, response.ErrorMessage), cancellation).NoContext();

    /// <summary>Removes the registration of a decommissioned controller.</summary>
    /// <exception cref="KafkaException">The controller is not registered, or is a voter.</exception>
    public async Task UnregisterControllerAsync(int id, CancellationToken cancellation = default) =>
        await _calls.AnyAsync<UnregisterControllerResponse, bool>(
            new UnregisterControllerRequest { ControllerId = id },
            response => Items.Done(response.ErrorCode, response.ErrorMessage), cancellation).NoContext();

    /// <summary>Returns the JSON of the route <c>/v1/health</c>, or null if no broker reports it.</summary>
    internal Task<byte[]?> DescribeHealthAsync(CancellationToken cancellation) =>
        AskAsync(OwnMessages.Health, [], cancellation);

    /// <summary>Tells all brokers that a node is waiting until it is safe to stop. Returns true if one broker has
    /// received this notice for every running node, which means that the whole cluster is shutting down.</summary>
    internal async Task<bool> AnnounceStopAsync(int nodeId, CancellationToken cancellation)
    {
        OwnMessage<byte[], byte[]> notice = OwnMessages.StopNotice;
        DescribeClusterRequest request = new() { UnknownTags = notice.ToFields(Encoding.ASCII.GetBytes($"{nodeId}")) };
        bool[] answers = await Task.WhenAll(
            from id in await _calls.BrokerIdsAsync(cancellation).NoContext()
            select _calls.BrokerAsync<DescribeClusterResponse, bool>(id, request, Read, cancellation)).NoContext();
        return answers.Contains(true);

        Outcome<bool> Read(DescribeClusterResponse response) =>
            Outcome.Of(response.ErrorCode, response.ErrorMessage, notice.Response.Read(response.UnknownTags) is [1]);
    }

    /// <summary>Sends one of KRaftSharp's own messages in a tagged field of DescribeCluster, and returns the response
    /// to it. Returns null if no broker supports the message.</summary>
    internal async Task<byte[]?> AskAsync(
        OwnMessage<byte[], byte[]> message, byte[] question, CancellationToken cancellation)
    {
        DescribeClusterRequest request = new() { UnknownTags = message.ToFields(question) };
        byte[]? json = await _calls.AnyAsync<DescribeClusterResponse, byte[]?>(request, Read, cancellation).NoContext();
        if (json is not null)
        {
            return json;
        }

        // This broker has ignored the tagged field. If the brokers run different releases, another one may support it.
        foreach (int id in await _calls.BrokerIdsAsync(cancellation).NoContext())
        {
            byte[]? other =
                await _calls.BrokerAsync<DescribeClusterResponse, byte[]?>(id, request, Read, cancellation).NoContext();
            if (other is not null)
            {
                return other;
            }
        }

        return null;

        Outcome<byte[]?> Read(DescribeClusterResponse response) =>
            Outcome.Of(response.ErrorCode, response.ErrorMessage, message.Response.Read(response.UnknownTags));
    }

    internal Task<FeatureDescription> DescribeNodeFeaturesAsync(int nodeId, CancellationToken cancellation = default) =>
        _calls.BrokerAsync<ApiVersionsResponse, FeatureDescription>(nodeId, ApiVersions(), Features, cancellation);

    private static Outcome<FeatureDescription> Features(ApiVersionsResponse response) =>
        Outcome.Of(response.ErrorCode, null, new FeatureDescription(
            response.FinalizedFeaturesEpoch,
            response.FinalizedFeatures.ToDictionary(feature => feature.Name, feature => feature.MaxVersionLevel),
            response.SupportedFeatures.ToDictionary(
                feature => feature.Name, feature => new FeatureRange(feature.MinVersion, feature.MaxVersion))));

    private static ApiVersionsRequest ApiVersions() => new()
    {
        ClientSoftwareName = "kraftsharp",
        ClientSoftwareVersion = typeof(ClusterAdmin).Assembly.GetName().Version?.ToString(3) ?? "0",
    };

    private static Outcome<IReadOnlyList<ApiRange>> Apis(ApiVersionsResponse response) =>
        Outcome.Of<IReadOnlyList<ApiRange>>(
            response.ErrorCode, null,
            [.. response.ApiKeys.OrderBy(api => api.ApiKey).Select(
                api => new ApiRange((ApiKey)api.ApiKey, api.MinVersion, api.MaxVersion))]);
}
