using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Maintenance;

/// <summary>Adds the cluster's health to the DescribeCluster responses that ask for it.</summary>
internal sealed class HealthSource
{
    /// <summary>Returns the JSON for a query, or null if there is nothing to report. A server sets it; a simulated
    /// node has none.</summary>
    public Func<HealthQuery, Task<byte[]?>>? Report { get; set; }

    public IRequestHandler After(IRequestHandler describeCluster) => new Handler(this, describeCluster);

    private sealed class Handler(HealthSource source, IRequestHandler describeCluster) : IRequestHandler
    {
        public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
        {
            HealthQuery query = HealthTag.QueryOf(((DescribeClusterRequest)request).UnknownTags);
            IApiMessage? response = await describeCluster.HandleAsync(context, request);
            if (query != HealthQuery.None && source.Report is { } report
                && response is DescribeClusterResponse { ErrorCode: ErrorCode.None } cluster
                && await report(query) is { } json)
            {
                cluster.UnknownTags = HealthTag.Respond(json);
            }

            return response;
        }
    }
}
