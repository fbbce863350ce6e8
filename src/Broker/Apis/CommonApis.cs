using KRaftSharp.Broker.Handlers.Configs;
using KRaftSharp.Broker.Handlers.Discovery;
using KRaftSharp.Broker.Handlers.Security;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Apis;

/// <summary>The APIs that brokers and controllers serve with the same handlers.</summary>
internal static class CommonApis
{
    public static readonly ApiKey[] AclChanges = [ApiKey.CreateAcls, ApiKey.DeleteAcls];

    public static readonly ApiKey[] TokenChanges =
        [ApiKey.CreateDelegationToken, ApiKey.RenewDelegationToken, ApiKey.ExpireDelegationToken];

    public static HandlerTable NewTable(ListenerKind kind, NodeApiServices node)
    {
        HandlerTable table = new(
            kind, (key, handler) => AccessTable.Guard(key, kind, node.Own.Before(kind, key, handler), node.Access));
        int nodeId = node.Config.NodeId;
        ApiVersionsHandler versions = new(table, node.Image, () => node.Quorum.KRaftVersion, node.ClusterId, nodeId);

        // With an older metadata.version, a broker sends ApiVersions to the controller before each Envelope. So on a
        // controller's listener ApiVersions may overlap with other requests, or it would force the envelopes of a
        // connection to run one at a time.
        return table
            .Add(ApiKey.ApiVersions, versions, mayOverlap: kind == ListenerKind.Controller)
            .Add(ApiKey.DescribeConfigs, new DescribeConfigsHandler(
                new EffectiveConfigs(node.Config.Properties, nodeId), node.Image, node.Loggers, nodeId))
            .Add(ApiKey.DescribeUserScramCredentials, new DescribeScramHandler(node.Image))
            .Add(ApiKey.DescribeAcls, new AclsHandler(
                node.Access.Authorizer.IsEnabled ? new DescribeAclsHandler(node.Image) : null))
            .Add([ApiKey.SaslHandshake, ApiKey.SaslAuthenticate], new SaslStateHandler())
            .Add(ApiKey.DescribeDelegationToken, DescribeTokens(node));
    }

    public static IRequestHandler DescribeTokens(NodeApiServices node) => new DelegationTokensHandler(
        new DescribeDelegationTokenHandler(node.Image, node.Config.GetString("delegation.token.secret.key")));
}
