using KRaftSharp.Broker.Apis.Rules;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Acls;

namespace KRaftSharp.Broker.Apis;

/// <summary>The authorization rule of every API on both kinds of listener.</summary>
/// <remarks>
/// <para>Handlers do not check ACLs. <see cref="Guard"/> puts each one behind its rule, and the rule calls it only with
/// what the caller may use. If a Produce names the topics orders and audit, and the user may write only to orders, the
/// handler sees only orders. The rule adds TOPIC_AUTHORIZATION_FAILED for audit to the response.
/// <see cref="RequestAccess"/> has the steps from which rules are built.</para>
/// <para>The table has no default row, so an API without a rule is a compiler error (CS8509). It is static, because
/// <see cref="UserRequests"/> needs the brokers' rules on a dedicated controller too. See "Authorization" in
/// docs/internals/broker.md.</para>
/// </remarks>
internal static class AccessTable
{
    /// <summary>A broker's rule for a request that it forwards to the controller in an Envelope. The broker checks
    /// nothing. The Envelope names the client's principal, and the controller applies the real rule.</summary>
    private static readonly AccessRule Forwarded = static access => access.Pass();

    /// <summary>No ACL applies, and the request is served before the ACLs are loaded.</summary>
    private static readonly AccessRule Open = static access => access.Pass();

    /// <summary>Puts a handler behind its rule. Without an authorizer the handler is used directly.</summary>
    public static IRequestHandler Guard(
        ApiKey key, ListenerKind kind, IRequestHandler handler, AccessServices services)
    {
        AccessRule rule = RuleOf(key, kind);
        return services.Authorizer.IsEnabled && !ReferenceEquals(rule, Open)
            ? new GuardedHandler(key, rule, handler, services)
            : handler;
    }

    public static AccessRule RuleOf(ApiKey key, ListenerKind kind) => kind switch
    {
        ListenerKind.Broker when BrokerApis.IsForwarded(key) => Forwarded,
        ListenerKind.Controller when key == ApiKey.Fetch => Cluster(AclOperation.ClusterAction),
        _ => RuleOf(key),
    };

    public static AccessRule Of<TRequest>(Func<RequestAccess, TRequest, ValueTask<IApiMessage?>> rule)
        where TRequest : IApiMessage => access => rule(access, (TRequest)access.Request);

#pragma warning disable CS8524 // Only numbers without a name in ApiKey are not listed.
    private static AccessRule RuleOf(ApiKey key) => key switch
    {
        ApiKey.Produce => Of<ProduceRequest>(RecordAccess.Produce),
        ApiKey.Fetch => Of<FetchRequest>(RecordAccess.Fetch),
        ApiKey.ListOffsets => Of<ListOffsetsRequest>(RecordAccess.ListOffsets),
        ApiKey.OffsetForLeaderEpoch => Of<OffsetForLeaderEpochRequest>(RecordAccess.LeaderEpochs),
        ApiKey.DeleteRecords => Of<DeleteRecordsRequest>(RecordAccess.Delete),
        ApiKey.ShareFetch => Of<ShareFetchRequest>((access, it) => RecordAccess.Share(access, it.GroupId)),
        ApiKey.ShareAcknowledge => Of<ShareAcknowledgeRequest>((access, it) => RecordAccess.Share(access, it.GroupId)),
        ApiKey.Metadata => Of<MetadataRequest>(MetadataAccess.Metadata),
        ApiKey.DescribeTopicPartitions => Of<DescribeTopicPartitionsRequest>(MetadataAccess.DescribePartitions),
        ApiKey.DescribeCluster => MetadataAccess.DescribeCluster,
        ApiKey.CreateTopics => Of<CreateTopicsRequest>(TopicAccess.Create),
        ApiKey.CreatePartitions => Of<CreatePartitionsRequest>(TopicAccess.CreatePartitions),
        ApiKey.DeleteTopics => Of<DeleteTopicsRequest>(TopicAccess.Delete),
        ApiKey.DescribeConfigs => Of<DescribeConfigsRequest>(ConfigAccess.Describe),
        ApiKey.AlterConfigs => Of<AlterConfigsRequest>(ConfigAccess.Alter),
        ApiKey.IncrementalAlterConfigs => Of<IncrementalAlterConfigsRequest>(ConfigAccess.Alter),
        ApiKey.FindCoordinator => Of<FindCoordinatorRequest>(GroupAccess.FindCoordinator),
        ApiKey.JoinGroup or ApiKey.Heartbeat or ApiKey.LeaveGroup or ApiKey.StreamsGroupTopologyDescriptionUpdate =>
            GroupAccess.Member,
        ApiKey.SyncGroup => Of<SyncGroupRequest>(GroupAccess.Sync),
        ApiKey.ConsumerGroupHeartbeat => Of<ConsumerGroupHeartbeatRequest>(GroupAccess.Heartbeat),
        ApiKey.ShareGroupHeartbeat => Of<ShareGroupHeartbeatRequest>(GroupAccess.Heartbeat),
        ApiKey.StreamsGroupHeartbeat => Of<StreamsGroupHeartbeatRequest>(GroupAccess.Heartbeat),
        ApiKey.DescribeGroups => Of<DescribeGroupsRequest>(GroupAccess.Describe),
        ApiKey.ConsumerGroupDescribe => Of<ConsumerGroupDescribeRequest>(GroupAccess.Describe),
        ApiKey.ShareGroupDescribe => Of<ShareGroupDescribeRequest>(GroupAccess.Describe),
        ApiKey.StreamsGroupDescribe => Of<StreamsGroupDescribeRequest>(GroupAccess.Describe),
        ApiKey.ListGroups => GroupAccess.List,
        ApiKey.DeleteGroups => Of<DeleteGroupsRequest>(GroupAccess.Delete),
        ApiKey.OffsetCommit => Of<OffsetCommitRequest>(OffsetAccess.Commit),
        ApiKey.OffsetFetch => Of<OffsetFetchRequest>(OffsetAccess.Fetch),
        ApiKey.OffsetDelete => Of<OffsetDeleteRequest>(OffsetAccess.Delete),
        ApiKey.DescribeShareGroupOffsets => Of<DescribeShareGroupOffsetsRequest>(OffsetAccess.Describe),
        ApiKey.AlterShareGroupOffsets => Of<AlterShareGroupOffsetsRequest>(OffsetAccess.Alter),
        ApiKey.DeleteShareGroupOffsets => Of<DeleteShareGroupOffsetsRequest>(OffsetAccess.Delete),
        ApiKey.InitProducerId => Of<InitProducerIdRequest>(TransactionAccess.InitProducer),
        ApiKey.AddPartitionsToTxn => Of<AddPartitionsToTxnRequest>(TransactionAccess.AddPartitions),
        ApiKey.AddOffsetsToTxn => Of<AddOffsetsToTxnRequest>(TransactionAccess.AddOffsets),
        ApiKey.TxnOffsetCommit => Of<TxnOffsetCommitRequest>(TransactionAccess.CommitOffsets),
        ApiKey.EndTxn => Of<EndTxnRequest>(TransactionAccess.End),
        ApiKey.WriteTxnMarkers => TransactionAccess.WriteMarkers,
        ApiKey.DescribeProducers => Of<DescribeProducersRequest>(TransactionAccess.Describe),
        ApiKey.DescribeTransactions => Of<DescribeTransactionsRequest>(TransactionAccess.Describe),
        ApiKey.ListTransactions => TransactionAccess.List,
        ApiKey.CreateDelegationToken => Of<CreateDelegationTokenRequest>(TokenAccess.Create),
        ApiKey.DescribeDelegationToken => TokenAccess.Describe,
        ApiKey.RenewDelegationToken or ApiKey.ExpireDelegationToken => Open, // The token lists its renewers.
        ApiKey.ApiVersions or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate or ApiKey.GetTelemetrySubscriptions
            or ApiKey.PushTelemetry => Open,
        ApiKey.DescribeAcls or ApiKey.DescribeLogDirs or ApiKey.DescribeQuorum or ApiKey.DescribeUserScramCredentials
            or ApiKey.ListPartitionReassignments => Cluster(AclOperation.Describe),
        ApiKey.CreateAcls or ApiKey.DeleteAcls or ApiKey.AlterUserScramCredentials or ApiKey.AlterReplicaLogDirs
            or ApiKey.ElectLeaders or ApiKey.AlterPartitionReassignments or ApiKey.UpdateFeatures or ApiKey.AddRaftVoter
            or ApiKey.RemoveRaftVoter or ApiKey.UnregisterBroker or ApiKey.UnregisterController =>
            Cluster(AclOperation.Alter),
        ApiKey.DescribeClientQuotas or ApiKey.ListConfigResources => Cluster(AclOperation.DescribeConfigs),
        ApiKey.AlterClientQuotas => Cluster(AclOperation.AlterConfigs),
        ApiKey.Vote or ApiKey.BeginQuorumEpoch or ApiKey.EndQuorumEpoch or ApiKey.FetchSnapshot or ApiKey.Envelope
            or ApiKey.UpdateRaftVoter or ApiKey.BrokerRegistration or ApiKey.BrokerHeartbeat or ApiKey.AlterPartition
            or ApiKey.ControllerRegistration or ApiKey.AllocateProducerIds or ApiKey.AssignReplicasToDirs
            or ApiKey.InitializeShareGroupState or ApiKey.ReadShareGroupState or ApiKey.WriteShareGroupState
            or ApiKey.DeleteShareGroupState or ApiKey.ReadShareGroupStateSummary or ApiKey.LeaderAndIsr
            or ApiKey.StopReplica or ApiKey.UpdateMetadata or ApiKey.ControlledShutdown =>
            Cluster(AclOperation.ClusterAction),
    };
#pragma warning restore CS8524

    private static AccessRule Cluster(AclOperation operation) => access => access.PassUnless(access.Cluster(operation));
}
