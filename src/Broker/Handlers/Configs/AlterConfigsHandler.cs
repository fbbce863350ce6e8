using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Configs;

/// <summary>AlterConfigs v0-2 and IncrementalAlterConfigs v0-1 on a broker. Sets log levels locally (KIP-412),
/// validates broker configs, and forwards the rest to the controller.</summary>
internal sealed class AlterConfigsHandler(Forwarder forwarder, ConfigChecks checks, NodeLoggers loggers)
    : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request) =>
        request is IncrementalAlterConfigsRequest incremental
            ? await AlterAsync(context, incremental)
            : await AlterAsync(context, (AlterConfigsRequest)request);

    private async ValueTask<IncrementalAlterConfigsResponse> AlterAsync(
        RequestContext context, IncrementalAlterConfigsRequest request)
    {
        List<ConfigError?> own = Check([.. request.Resources.Select(ConfigAlteration.Of)], request.ValidateOnly);
        IncrementalAlterConfigsRequest rest = new() { ValidateOnly = request.ValidateOnly };
        rest.Resources.AddRange(request.Resources.Where((_, index) => own[index] is null));
        IncrementalAlterConfigsResponse? decided = rest.Resources.Count == 0
            ? null
            : (IncrementalAlterConfigsResponse?)await forwarder.ForwardAsync(context, rest);
        IncrementalAlterConfigsResponse response = new() { ThrottleTimeMs = decided?.ThrottleTimeMs ?? 0 };
        var results = decided?.Responses.ToLookup(static result => (result.ResourceType, result.ResourceName));
        for (int i = 0; i < own.Count; i++)
        {
            IncrementalAlterConfigsRequest.AlterConfigsResource resource = request.Resources[i];
            var answer = results?[(resource.ResourceType, resource.ResourceName)].FirstOrDefault();
            ConfigError error = own[i] ?? (answer is null
                ? new ConfigError(ErrorCode.UnknownServerError)
                : new ConfigError(answer.ErrorCode, answer.ErrorMessage));
            response.Responses.Add(new()
            {
                ResourceType = resource.ResourceType,
                ResourceName = resource.ResourceName,
                ErrorCode = error.Code,
                ErrorMessage = error.Message,
            });
        }

        return response;
    }

    private async ValueTask<AlterConfigsResponse> AlterAsync(RequestContext context, AlterConfigsRequest request)
    {
        List<ConfigError?> own = Check([.. request.Resources.Select(ConfigAlteration.Of)], request.ValidateOnly);
        AlterConfigsRequest rest = new() { ValidateOnly = request.ValidateOnly };
        rest.Resources.AddRange(request.Resources.Where((_, index) => own[index] is null));
        AlterConfigsResponse? decided = rest.Resources.Count == 0
            ? null
            : (AlterConfigsResponse?)await forwarder.ForwardAsync(context, rest);
        AlterConfigsResponse response = new() { ThrottleTimeMs = decided?.ThrottleTimeMs ?? 0 };
        var results = decided?.Responses.ToLookup(static result => (result.ResourceType, result.ResourceName));
        for (int i = 0; i < own.Count; i++)
        {
            AlterConfigsRequest.AlterConfigsResource resource = request.Resources[i];
            var answer = results?[(resource.ResourceType, resource.ResourceName)].FirstOrDefault();
            ConfigError error = own[i] ?? (answer is null
                ? new ConfigError(ErrorCode.UnknownServerError)
                : new ConfigError(answer.ErrorCode, answer.ErrorMessage));
            response.Responses.Add(new()
            {
                ResourceType = resource.ResourceType,
                ResourceName = resource.ResourceName,
                ErrorCode = error.Code,
                ErrorMessage = error.Message,
            });
        }

        return response;
    }

    /// <summary>Returns the local result of each resource in order, or null if it must be forwarded.</summary>
    private List<ConfigError?> Check(List<ConfigAlteration> alterations, bool validateOnly)
    {
        Dictionary<ConfigResource, int> counts = [];
        foreach (ConfigAlteration alteration in alterations)
        {
            counts[alteration.Resource] = counts.GetValueOrDefault(alteration.Resource) + 1;
        }

        return
        [
            .. alterations.Select(alteration => counts[alteration.Resource] > 1
                ? ConfigError.InvalidRequest("Each resource must appear at most once.")
                : Check(alteration, validateOnly)),
        ];
    }

    private ConfigError? Check(ConfigAlteration alteration, bool validateOnly)
    {
        if (ConfigChecks.CheckForm(alteration) is { IsFailure: true } malformed)
        {
            return malformed;
        }

        switch (alteration.Resource.Type)
        {
            case ConfigResourceType.BrokerLogger when !alteration.IsLegacy:
                return loggers.Alter(alteration, validateOnly);
            case ConfigResourceType.Broker:
                return checks.CheckBroker(alteration) is { IsFailure: true } rejected ? rejected : null;
            case ConfigResourceType.Topic or ConfigResourceType.ClientMetrics or ConfigResourceType.Group:
                return null;
            default:
                return ConfigError.InvalidRequest($"Unknown resource type {(sbyte)alteration.Resource.Type}");
        }
    }
}
