using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>Handles AlterPartition: validates and applies the ISR changes that leaders propose.</summary>
/// <remarks>
/// <para>A leader sees which followers keep up, but only the controller may change the ISR, because it elects the next
/// leader from it. A proposal carries the leader epoch and the partition epoch on which it is based. If the leader
/// proposes with partition epoch 7 and the controller is at 8, the leader has missed a change, and is rejected.</para>
/// <para>Version 2 sends broker ids only. Version 3 adds their broker epochs (KIP-903), so that a follower which has
/// restarted since its last fetch cannot join.</para>
/// </remarks>
internal sealed class IsrControl(ControllerState state)
{
    private readonly HandoverControl _handovers = new(state);

    public ControllerDecision AlterPartition(AlterPartitionRequest request, short version)
    {
        AlterPartitionResponse response = new();
        ErrorCode error = state.CheckEpoch(request.BrokerId, request.BrokerEpoch);
        if (error != ErrorCode.None)
        {
            response.ErrorCode = error;
            return ControllerDecision.ResponseOnly(response);
        }

        List<VersionedRecord> records = [];
        foreach (AlterPartitionRequest.TopicData topicData in request.Topics)
        {
            AlterPartitionResponse.TopicData result = new() { TopicId = topicData.TopicId };
            response.Topics.Add(result);
            state.Image.Topics.TryGet(topicData.TopicId, out TopicImage? topic);
            foreach (AlterPartitionRequest.PartitionData partitionData in topicData.Partitions)
            {
                result.Partitions.Add(topic is null
                    ? Failure(partitionData, ErrorCode.UnknownTopicId)
                    : Alter(request.BrokerId, topic, partitionData, version, records));
            }
        }

        return new ControllerDecision(records, response);
    }

    private static AlterPartitionResponse.PartitionData Failure(
        AlterPartitionRequest.PartitionData data, ErrorCode error) =>
        new() { PartitionIndex = data.PartitionIndex, ErrorCode = error };

    private AlterPartitionResponse.PartitionData Alter(
        int brokerId,
        TopicImage topic,
        AlterPartitionRequest.PartitionData data,
        short version,
        List<VersionedRecord> records)
    {
        if (!topic.Partitions.TryGetValue(data.PartitionIndex, out PartitionRegistration? partition))
        {
            return Failure(data, ErrorCode.UnknownTopicOrPartition);
        }

        if (OwnMessages.Handover.Read(data.UnknownTags) is { } handover)
        {
            (ErrorCode refusal, VersionedRecord? decided) = _handovers.Decide(brokerId, topic, data, handover);
            if (decided is { } handedOver)
            {
                records.Add(handedOver);
                partition = partition.Merge((PartitionChangeRecord)handedOver.Record);
            }

            return refusal == ErrorCode.None ? Success(data, partition) : Failure(data, refusal);
        }

        List<(int Id, long Epoch)> isr = version >= 3
            ? [.. data.NewIsrWithEpochs.Select(member => (member.BrokerId, member.BrokerEpoch))]
            : [.. data.NewIsr.Select(member => (member, -1L))];
        ErrorCode error = Check(brokerId, partition, data, isr);
        if (error != ErrorCode.None)
        {
            return Failure(data, error);
        }

        PartitionChangeBuilder builder = new(
            state.ContextOf(topic), data.PartitionIndex, partition, state.LeaderRule(partition))
        {
            TargetIsr = [.. isr.Select(member => member.Id)],
            TargetRecoveryState = (LeaderRecoveryState)data.LeaderRecoveryState,
            EndsEligibility = OwnMessages.EndOfEligibility.Read(data.UnknownTags) == true,
        };
        if (builder.Build() is { } record)
        {
            PartitionChangeRecord change = (PartitionChangeRecord)record.Record;
            records.Add(record);
            partition = partition.Merge(change);
            if (change.Leader != brokerId && change.Leader != PartitionRegistration.NoLeaderChange)
            {
                return Failure(data, ErrorCode.NewLeaderElected);
            }
        }

        return Success(data, partition);
    }

    private static AlterPartitionResponse.PartitionData Success(
        AlterPartitionRequest.PartitionData data, PartitionRegistration partition) => new()
        {
            PartitionIndex = data.PartitionIndex,
            LeaderId = partition.Leader,
            LeaderEpoch = partition.LeaderEpoch,
            Isr = [.. partition.Isr],
            LeaderRecoveryState = (sbyte)partition.LeaderRecoveryState,
            PartitionEpoch = partition.PartitionEpoch,
        };

    private ErrorCode Check(
        int brokerId,
        PartitionRegistration partition,
        AlterPartitionRequest.PartitionData data,
        List<(int Id, long Epoch)> isr)
    {
        // If the request has a higher epoch than this controller knows, a newer controller must have given it out.
        if (data.LeaderEpoch > partition.LeaderEpoch || data.PartitionEpoch > partition.PartitionEpoch)
        {
            return ErrorCode.NotController;
        }

        if (data.LeaderEpoch < partition.LeaderEpoch)
        {
            return ErrorCode.FencedLeaderEpoch;
        }

        if (brokerId != partition.Leader)
        {
            return ErrorCode.InvalidRequest;
        }

        if (data.PartitionEpoch < partition.PartitionEpoch)
        {
            return ErrorCode.InvalidUpdateVersion;
        }

        bool isValid = isr.Count > 0
            && isr.DistinctBy(member => member.Id).Count() == isr.Count
            && isr.TrueForAll(member => partition.Replicas.Contains(member.Id))
            && isr.Exists(member => member.Id == partition.Leader);
        bool isRecovering = data.LeaderRecoveryState == (sbyte)LeaderRecoveryState.Recovering;
        bool isKnownState = data.LeaderRecoveryState is 0 or 1;
        if (!isValid || !isKnownState || (isRecovering
            && (isr.Count > 1 || partition.LeaderRecoveryState == LeaderRecoveryState.Recovered)))
        {
            return ErrorCode.InvalidRequest;
        }

        return isr.TrueForAll(member => IsEligible(member.Id, member.Epoch)
            && !JoinsOffline(partition, member.Id))
            ? ErrorCode.None
            : ErrorCode.IneligibleReplica;
    }

    // A fetch from before a disk failure can make a leader propose the lost replica again (KIP-858).
    private bool JoinsOffline(PartitionRegistration partition, int brokerId) => !partition.Isr.Contains(brokerId)
        && state.Image.Cluster.Broker(brokerId)?.IsOnline(partition.DirectoryOf(brokerId)) == false;

    // Epoch -1 means unknown, so only the broker's state is checked.
    private bool IsEligible(int brokerId, long epoch) =>
        state.Image.Cluster.Broker(brokerId) is { IsActive: true } broker && (epoch == -1 || epoch == broker.Epoch);
}
