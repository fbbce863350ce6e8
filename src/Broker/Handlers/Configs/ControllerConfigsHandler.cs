using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Configs;

/// <summary>IncrementalAlterConfigs v0-1 on a controller listener. Sets log levels locally and passes the other
/// resources to the controller.</summary>
/// <param name="decided">The handler that passes a request to the controller.</param>
internal sealed class ControllerConfigsHandler(IRequestHandler decided, NodeLoggers loggers) : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        IncrementalAlterConfigsRequest requested = (IncrementalAlterConfigsRequest)request;
        if (!requested.Resources.Exists(IsLogger))
        {
            return await decided.HandleAsync(context, request);
        }

        IncrementalAlterConfigsRequest rest = new() { ValidateOnly = requested.ValidateOnly };
        rest.Resources.AddRange(requested.Resources.Where(resource => !IsLogger(resource)));
        IncrementalAlterConfigsResponse response = rest.Resources.Count == 0
            ? new IncrementalAlterConfigsResponse()
            : (IncrementalAlterConfigsResponse)(await decided.HandleAsync(context, rest))!;
        foreach (IncrementalAlterConfigsRequest.AlterConfigsResource resource in requested.Resources.Where(IsLogger))
        {
            response.Responses.Add(loggers.Respond(resource, requested.ValidateOnly));
        }

        return response;
    }

    private static bool IsLogger(IncrementalAlterConfigsRequest.AlterConfigsResource resource) =>
        resource.ResourceType == (sbyte)ConfigResourceType.BrokerLogger;
}
