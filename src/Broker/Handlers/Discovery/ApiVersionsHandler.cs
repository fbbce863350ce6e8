using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Discovery;

/// <summary>ApiVersions v0-5, served from the handler table. New in v3: client software (KIP-511) and features
/// (KIP-584); v4: features with minimum level 0 (KIP-1022); v5: the expected cluster id and node id.</summary>
internal sealed class ApiVersionsHandler(
    HandlerTable table, Func<MetadataImage> image, Func<short> kraftVersion, string clusterId, int nodeId)
    : IRequestHandler
{
    private const short WithSoftware = 3;
    private const short WithLevelZero = 4;
    private const short WithTarget = 5;
    private const int NoNode = -1;

    // As in Kafka: old librdkafka compresses only if Produce v0 is advertised, although it never sends v0.
    private const short AdvertisedProduce = 0;

    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        ApiVersionsRequest requested = (ApiVersionsRequest)request;
        if (context.Version >= WithSoftware)
        {
            if (!IsSoftwareName(requested.ClientSoftwareName) || !IsSoftwareName(requested.ClientSoftwareVersion))
            {
                return Reject(ErrorCode.InvalidRequest);
            }

            context.Connection.ClientSoftwareName = requested.ClientSoftwareName;
            context.Connection.ClientSoftwareVersion = requested.ClientSoftwareVersion;
        }

        if (context.Version >= WithTarget && (requested.ClusterId is not null || requested.NodeId != NoNode))
        {
            if (requested.ClusterId is null || requested.NodeId == NoNode)
            {
                return Reject(ErrorCode.InvalidRequest);
            }

            if (requested.ClusterId != clusterId || requested.NodeId != nodeId)
            {
                return Reject(ErrorCode.RebootstrapRequired);
            }
        }

        return new ValueTask<IApiMessage?>(Respond(context.Version));
    }

    private static ValueTask<IApiMessage?> Reject(ErrorCode error) =>
        new(new ApiVersionsResponse { ErrorCode = error });

    /// <summary>Letters, digits, '-' and '.', beginning and ending with a letter or digit.</summary>
    private static bool IsSoftwareName(string text)
    {
        if (text.Length == 0 || !char.IsAsciiLetterOrDigit(text[0]) || !char.IsAsciiLetterOrDigit(text[^1]))
        {
            return false;
        }

        foreach (char c in text)
        {
            if (!char.IsAsciiLetterOrDigit(c) && c is not ('-' or '.'))
            {
                return false;
            }
        }

        return true;
    }

    private ApiVersionsResponse Respond(short version)
    {
        MetadataImage current = image();
        ApiVersionsResponse response = new()
        {
            FinalizedFeaturesEpoch = current.Provenance.EndOffset - 1,
        };
        foreach (HandlerEntry entry in table.Entries.Where(static entry => entry.IsAdvertised))
        {
            response.ApiKeys.Add(new ApiVersionsResponse.ApiVersion
            {
                ApiKey = (short)entry.Key,
                MinVersion = entry.Key == ApiKey.Produce ? AdvertisedProduce : entry.Lowest,
                MaxVersion = entry.Highest,
            });
        }

        foreach (FeatureDefinition feature in KnownFeatures.All)
        {
            // Clients before v4 reject a feature with minimum level 0, so omit it (KIP-1022).
            if (feature.Supported.Min == 0 && version < WithLevelZero)
            {
                continue;
            }

            response.SupportedFeatures.Add(new ApiVersionsResponse.SupportedFeatureKey
            {
                Name = feature.Name,
                MinVersion = feature.Supported.Min,
                MaxVersion = feature.Supported.Max,
            });
        }

        // kraft.version comes from the quorum, not from a metadata record.
        var levels = current.Features.FinalizedLevels;
        if (kraftVersion() is > 0 and var quorumLevel)
        {
            levels = levels.SetItem(KnownFeatures.KRaftVersion, quorumLevel);
        }

        foreach ((string name, short level) in levels)
        {
            response.FinalizedFeatures.Add(new ApiVersionsResponse.FinalizedFeatureKey
            {
                Name = name,
                MinVersionLevel = level,
                MaxVersionLevel = level,
            });
        }

        return response;
    }
}
