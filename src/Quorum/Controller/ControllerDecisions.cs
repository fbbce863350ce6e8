using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.Brokers;
using KRaftSharp.Quorum.Controller.Copies;
using KRaftSharp.Quorum.Controller.Partitions;
using KRaftSharp.Quorum.Controller.Security;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Controller.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller;

/// <summary>Passes each request to the class for its subject, and returns the records and the response.</summary>
/// <remarks>These classes append nothing, and use no disk or network. They read the image and the time from
/// <see cref="ControllerState"/>, so tests and <see cref="ControllerDryRun"/> can call them without a quorum. A case
/// with <c>OwnMessages</c> is a request that Kafka lacks, which travels as a tagged field of one of Kafka's requests;
/// see docs/internals/protocol.md.</remarks>
internal sealed class ControllerDecisions
{
    private readonly ControllerState _state;
    private readonly PartitionControl _partitions;
    private readonly ClusterControl _cluster;
    private readonly HeartbeatControl _heartbeats;
    private readonly IsrControl _isr;
    private readonly ConfigControl _configs;
    private readonly TopicCreation _creation;
    private readonly PartitionCreation _partitionCreation;
    private readonly TopicDeletion _topicDeletion;
    private readonly ReassignmentControl _reassignments;
    private readonly QuotaControl _quotas;
    private readonly ScramControl _scram;
    private readonly UserRemovalControl _removals;
    private readonly AclControl _acls;
    private readonly DelegationTokenControl _tokens;
    private readonly FeatureControl _features;
    private readonly ProducerIdControl _producerIds;
    private readonly DirectoryControl _directories;
    private readonly RecoveryControl _recovery;
    private readonly MutationQuotas _mutations;

    public ControllerDecisions(ControllerState state, BrokerSessions sessions)
    {
        _state = state;
        ReplicaAssignments assignments = new(state);
        _partitions = new PartitionControl(state);
        _cluster = new ClusterControl(state, sessions, _partitions);
        _heartbeats = new HeartbeatControl(state, sessions, _partitions);
        _isr = new IsrControl(state);
        _configs = new ConfigControl(state);
        _creation = new TopicCreation(state, _configs, assignments);
        _partitionCreation = new PartitionCreation(state, assignments);
        _topicDeletion = new TopicDeletion(state);
        _reassignments = new ReassignmentControl(state, assignments);
        _quotas = new QuotaControl(state);
        _acls = new AclControl(state);
        _removals = new UserRemovalControl(state);
        _scram = new ScramControl(state, _removals);
        _tokens = new DelegationTokenControl(state, _removals);
        _features = new FeatureControl(state);
        _producerIds = new ProducerIdControl(state);
        _directories = new DirectoryControl(state, _partitions);
        _recovery = new RecoveryControl(state, _partitions);
        _mutations = new MutationQuotas(state);
    }

    /// <param name="nextOffset">The offset of the next record.</param>
    public ControllerDecision Decide(
        in ControllerRequestContext context, IApiMessage request, long nextOffset, long nowMs) =>
        request switch
        {
            BrokerHeartbeatRequest heartbeat => _heartbeats.Heartbeat(heartbeat, context.ConnectionId, nowMs),
            AlterPartitionRequest alter => _isr.AlterPartition(alter, context.Version),
            BrokerRegistrationRequest registration => _cluster.Register(registration, nextOffset, nowMs),
            UnregisterBrokerRequest removal => _cluster.Unregister(removal),
            ControllerRegistrationRequest registration => _cluster.Register(registration),
            UnregisterControllerRequest removal => _cluster.Unregister(removal),
            CreateTopicsRequest or DeleteTopicsRequest or CreatePartitionsRequest => DecideTopics(
                context, request, nowMs),
            IncrementalAlterConfigsRequest alter => _configs.Alter(alter),
            AlterConfigsRequest alter => _configs.Alter(alter),
            ElectLeadersRequest election => _partitions.ElectLeaders(election),
            AlterPartitionReassignmentsRequest alter => _reassignments.Alter(alter),
            ListPartitionReassignmentsRequest
                when OwnMessages.OfflinePartitions.Read(request.UnknownTags) is { } query =>
                _recovery.Describe(query.MaxPartitions),
            ListPartitionReassignmentsRequest list => _reassignments.List(list),
            AlterClientQuotasRequest alter => _quotas.Alter(alter),
            AlterUserScramCredentialsRequest when OwnMessages.UserRemoval.Read(request.UnknownTags) is { } user =>
                _removals.Remove(user, context.Principal, nextOffset),
            AlterUserScramCredentialsRequest alter => _scram.Alter(alter),
            CreateAclsRequest creation => _acls.Create(creation),
            DeleteAclsRequest deletion => _acls.Delete(deletion),
            CreateDelegationTokenRequest creation => _tokens.Create(creation, context.Principal, context.Version),
            RenewDelegationTokenRequest renewal => _tokens.Renew(renewal, context.Principal),
            ExpireDelegationTokenRequest expiry => _tokens.Expire(expiry, context.Principal),
            AllocateProducerIdsRequest allocation => _producerIds.Allocate(allocation),
            UpdateFeaturesRequest update => _features.Update(update, context.Version),
            AssignReplicasToDirsRequest carrier
                when OwnMessages.LogReports.Read(carrier.UnknownTags) is { } reports =>
                _recovery.Receive(carrier, reports),
            AssignReplicasToDirsRequest carrier
                when OwnMessages.MirrorChange.Read(carrier.UnknownTags) is { } data =>
                new MirrorControl(_state, _creation, _partitionCreation).Decide(data, nextOffset),
            AssignReplicasToDirsRequest carrier when OwnMessages.Logout.Read(carrier.UnknownTags) is { } logout =>
                new LogoutControl(_state).Store(logout, nextOffset),
            AssignReplicasToDirsRequest assignment => _directories.Assign(assignment),
            _ => throw new ArgumentException($"{request.Key} is not for the controller.", nameof(request)),
        };

    /// <summary>Handles the requests that count against controller_mutation_rate.</summary>
    private ControllerDecision DecideTopics(in ControllerRequestContext context, IApiMessage request, long nowMs)
    {
        // From this version of each API on, a client above its quota is rejected, and not only throttled.
        short strictFrom = request switch
        {
            CreateTopicsRequest => 6,
            DeleteTopicsRequest => 5,
            _ => 3,
        };

        // A request that only validates is free. Kafka charges it too, so there the real request that follows finds the
        // quota used up.
        MutationQuota quota =
            request is CreateTopicsRequest { ValidateOnly: true } or CreatePartitionsRequest { ValidateOnly: true }
                ? MutationQuota.Unlimited
                : _mutations.For(context, strictFrom, nowMs);
        ControllerDecision decision = request switch
        {
            CreateTopicsRequest creation => _creation.Create(creation, quota),
            DeleteTopicsRequest deletion => _topicDeletion.Delete(deletion, context.Version, quota),
            _ => _partitionCreation.Create((CreatePartitionsRequest)request, quota),
        };
        ((IThrottledResponse)decision.Response!).ThrottleTimeMs = quota.ThrottleMs;
        return decision;
    }

    /// <summary>Builds the initial records of a new cluster.</summary>
    public IReadOnlyList<VersionedRecord> BootstrapRecords(IReadOnlyList<VersionedRecord> formatted)
    {
        List<VersionedRecord> records = [.. formatted];
        short level = 0;
        bool hasElr = false;
        foreach (VersionedRecord record in formatted)
        {
            if (record.Record is FeatureLevelRecord feature)
            {
                level = feature.Name == MetadataVersion.FeatureName ? feature.FeatureLevel : level;
                hasElr |= feature.Name == KnownFeatures.ElrVersion && feature.FeatureLevel > 0;
            }
        }

        // Eligible leader replicas need one minimum for all brokers. Without them, only a default that differs from
        // Kafka's is stored.
        bool isStated = _state.Options.StaticConfigs.ContainsKey(FileSettings.MinInSync);
        int minimum = isStated
            ? _state.Configs.BrokerInt(_state.Image.Configs, FileSettings.MinInSync)
            : new NewTopicDefaults(_state.Configs, _state.Image).MinInSync;
        if (hasElr || (!isStated && minimum > 1))
        {
            records.Add(FileSettingsControl.MinInSyncRecord(minimum));
        }

        if (new MetadataVersion(level).IsMetadataTransactionSupported)
        {
            records.Insert(0, new(new BeginTransactionRecord { Name = "Bootstrap records" }, 0));
            records.Add(new(new EndTransactionRecord(), 0));
        }

        return records;
    }

    /// <summary>Fences a broker that has died or whose session has expired.</summary>
    public IReadOnlyList<VersionedRecord> Fence(BrokerRegistration broker)
    {
        List<VersionedRecord> records = [];
        _heartbeats.Fence(broker, records);
        return records;
    }

    public IReadOnlyList<VersionedRecord> Rebalance() => _partitions.Rebalance();

    public IReadOnlyList<VersionedRecord> ElectUnclean() => _partitions.ElectUnclean();

    public IReadOnlyList<VersionedRecord> RemoveExpiredTokens() => _tokens.RemoveExpired();
}
