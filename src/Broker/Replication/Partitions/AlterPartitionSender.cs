using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Sends ISR proposals to the controller in batches, with one request in flight.</summary>
internal sealed class AlterPartitionSender(
    int brokerId, ControllerSend send, IReplicaEligibility brokers, TimeProvider time, ConditionBoard conditions,
    Action<Exception> onFatalError) : ControllerSender(send, time, onFatalError)
{
    private const short MaxVersion = 3;
    private const int RetryMs = 50;

    // The controller writes the changes of a request as one batch, whose size is limited.
    private const int MaxPartitionsPerRequest = 5000;

    private readonly SortedDictionary<TopicPartition, (Partition Partition, IsrProposal Proposal)> _queued = [];

    protected override bool HasQueued => _queued.Count > 0;

    /// <summary>Queues a proposal, replacing any queued one for the partition. Thread-safe.</summary>
    public void Submit(Partition partition, IsrProposal proposal, bool isRetry) => Strand.Post(() =>
    {
        _queued[partition.TopicPartition] = (partition, proposal);
        if (isRetry)
        {
            // Back off, because the result may depend on metadata that has not arrived yet.
            Pause(RetryMs);
        }
        else
        {
            SendQueued();
        }
    });

    protected override void SendBatch()
    {
        (Partition Partition, IsrProposal Proposal)[] sent = [.. _queued.Values.Take(MaxPartitionsPerRequest)];
        Array.ForEach(sent, entry => _queued.Remove(entry.Partition.TopicPartition));
        Send(RequestOf(sent), MaxVersion, result => OnResponse(sent, result));
    }

    private AlterPartitionRequest RequestOf((Partition Partition, IsrProposal Proposal)[] sent)
    {
        var request = new AlterPartitionRequest { BrokerId = brokerId, BrokerEpoch = brokers.LocalBrokerEpoch };
        foreach (var byTopic in sent.GroupBy(entry => entry.Partition.TopicId).OrderBy(group => group.Key))
        {
            var topic = new AlterPartitionRequest.TopicData { TopicId = byTopic.Key };
            foreach ((Partition partition, IsrProposal proposal) in byTopic)
            {
                topic.Partitions.Add(new AlterPartitionRequest.PartitionData
                {
                    PartitionIndex = partition.TopicPartition.Partition,
                    LeaderEpoch = proposal.LeaderEpoch,
                    PartitionEpoch = proposal.PartitionEpoch,
                    UnknownTags = proposal.EndsEligibility ? OwnMessages.EndOfEligibility.ToFields(true) : null,
                    NewIsrWithEpochs =
                    [
                        .. proposal.NewIsr.Select(member => new AlterPartitionRequest.BrokerState
                        {
                            BrokerId = member.BrokerId,
                            BrokerEpoch = member.BrokerEpoch,
                        }),
                    ],
                });
            }

            request.Topics.Add(topic);
        }

        return request;
    }

    private void OnResponse((Partition Partition, IsrProposal Proposal)[] sent, RpcResult result)
    {
        ErrorCode? error = (result.Response as AlterPartitionResponse)?.ErrorCode;
        conditions.ReportControllerRequest("change of in-sync replicas", (Enum?)error ?? result.Status);
        if (result.Response is not AlterPartitionResponse { ErrorCode: ErrorCode.None } response)
        {
            foreach ((Partition partition, IsrProposal proposal) in sent)
            {
                _queued.TryAdd(partition.TopicPartition, (partition, proposal));
            }

            Pause(error == ErrorCode.ClusterAuthorizationFailed ? RequestFailures.RefusedPauseMs : RetryMs);
            return;
        }

        Dictionary<(Uuid, int), AlterPartitionResponse.PartitionData> responses = [];
        foreach (AlterPartitionResponse.TopicData topic in response.Topics)
        {
            foreach (AlterPartitionResponse.PartitionData data in topic.Partitions)
            {
                responses[(topic.TopicId, data.PartitionIndex)] = data;
            }
        }

        foreach ((Partition partition, IsrProposal proposal) in sent)
        {
            (Uuid, int) key = (partition.TopicId, partition.TopicPartition.Partition);
            partition.HandleIsrResponse(proposal, responses.TryGetValue(key, out var data)
                ? ResponseOf(data)
                : IsrChangeResponse.Failed(ErrorCode.UnknownServerError));
        }
    }

    private static IsrChangeResponse ResponseOf(AlterPartitionResponse.PartitionData data) =>
        data.ErrorCode == ErrorCode.None
        ? new IsrChangeResponse(ErrorCode.None, data.LeaderId, data.LeaderEpoch, data.PartitionEpoch, [.. data.Isr])
        : IsrChangeResponse.Failed(data.ErrorCode);
}
