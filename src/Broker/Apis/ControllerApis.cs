using KRaftSharp.Broker.Handlers.Configs;
using KRaftSharp.Broker.Handlers.Controller;
using KRaftSharp.Broker.Handlers.Discovery;
using KRaftSharp.Broker.Handlers.Security;
using KRaftSharp.Broker.Liveness;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Controller;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Apis;

/// <summary>The handler of each API on a controller's listeners, in addition to <see cref="CommonApis"/>.</summary>
internal static class ControllerApis
{
    private static readonly ApiKey[] QuorumApis =
    [
        ApiKey.Fetch, ApiKey.Vote, ApiKey.BeginQuorumEpoch, ApiKey.EndQuorumEpoch, ApiKey.DescribeQuorum,
        ApiKey.FetchSnapshot, ApiKey.RemoveRaftVoter, ApiKey.UpdateRaftVoter,
    ];

    private static readonly ApiKey[] DecidedApis =
    [
        ApiKey.BrokerRegistration, ApiKey.BrokerHeartbeat, ApiKey.UnregisterBroker, ApiKey.ControllerRegistration,
        ApiKey.AlterPartition, ApiKey.CreateTopics, ApiKey.DeleteTopics, ApiKey.CreatePartitions,
        ApiKey.AlterConfigs, ApiKey.AlterPartitionReassignments, ApiKey.ListPartitionReassignments,
        ApiKey.ElectLeaders, ApiKey.AllocateProducerIds, ApiKey.AlterClientQuotas, ApiKey.AlterUserScramCredentials,
        ApiKey.UpdateFeatures, ApiKey.UnregisterController, ApiKey.AssignReplicasToDirs,
    ];

    public static HandlerTable NewTable(
        NodeApiServices node, QuorumController controller, SilenceDetector? silence, ILogger logger)
    {
        HandlerTable table = CommonApis.NewTable(ListenerKind.Controller, node);
        ControllerHandler decided = new(controller);
        QuorumHandler quorum = new(node.Quorum);
        return table
            .Add(QuorumApis, silence?.Before(quorum) ?? quorum)
            .Add(ApiKey.AddRaftVoter, new AddVoterHandler(node.Quorum, node.Image))
            .Add(DecidedApis, decided)
            .Add(CommonApis.AclChanges, new AclsHandler(node.Access.Authorizer.IsEnabled ? decided : null))
            .Add(CommonApis.TokenChanges, new DelegationTokensHandler(decided))
            .Add(ApiKey.Envelope, new EnvelopeHandler(table, controller, logger), mayOverlap: true)
            .Add(ApiKey.IncrementalAlterConfigs, new ControllerConfigsHandler(decided, node.Loggers))
            .Add(ApiKey.DescribeCluster, new DescribeClusterHandler(
                ListenerKind.Controller, node.ClusterId, node.Image, () => node.Quorum.Leader.LeaderId));
    }
}
