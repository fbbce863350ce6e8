using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Security;
using KRaftSharp.Broker.Security.Authorization;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Quorum.Acls;

namespace KRaftSharp.Server.Admin.Services;

/// <summary>Builds this node's <see cref="NodeFacts"/>, with which the CLI and the HTTP routes judge a change, for
/// example whether a new ACL locks its author out. A caller gets only the facts that its rights allow: the super users,
/// for one, only if it may change ACLs.</summary>
internal sealed class LocalFacts(KafkaNode node, NodeSecurity security)
{
    private const int MaxKeys = 1000;

    /// <param name="caller">Null for the holder of a role.</param>
    /// <param name="keys">The broker keys that the caller wants to set.</param>
    public NodeFacts For(Caller? caller, params IEnumerable<string> keys)
    {
        NodeFacts facts = new(caller?.Principal, caller?.Address.ToString());
        if (May(AclOperation.Alter))
        {
            AuthorizerOptions options = AuthorizerOptions.From(node.Config);
            facts = facts with
            {
                SuperUsers = options.SuperUsers,
                NodeUsers = NodeUsers(),
                PlainUsers = [.. security.PlainUsers],
                AllowsWithoutAcl = options.AllowsWithoutAcl,
            };
        }

        return !May(AclOperation.DescribeConfigs) ? facts : facts with
        {
            LacksLogins = !node.Config.Listeners.Where(one => !node.Config.IsControllerListener(one.Name))
                .Any(one => new ListenerConfig(node.Config, one.Name) is { UsesSasl: true } or { UsesTls: true }),
            IgnoredKeys = (
                from key in keys.OfType<string>().Distinct().Take(MaxKeys)
                let reason = IgnoredKeys.ReasonForDynamic(node.Config, key)
                where reason is not null
                select (key, reason)).ToDictionary(),
        };

        bool May(AclOperation operation) =>
            caller is not { } user || node.Authorizer.For(user, "").Silent.AllowsCluster(operation);
    }

    private string[]? NodeUsers()
    {
        const string Anonymous = $"User:{ConnectionContext.Anonymous}";
        string? atBrokers = security switch
        {
            { ToBrokers: null } => Anonymous,
            { BrokerLogin: { } login } => $"User:{login.User}",
            _ => null,
        };
        string[] atControllers = security.ToControllers is null ? [Anonymous] : [];
        return atBrokers is null ? null : [atBrokers, .. atControllers];
    }
}
