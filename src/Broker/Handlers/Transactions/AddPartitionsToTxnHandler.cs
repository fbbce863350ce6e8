using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Handlers.Transactions;

/// <summary>AddPartitionsToTxn v0-5. New in v2: PRODUCER_FENCED; v4: several transactions and verification only, for
/// brokers (KIP-890); v5: TRANSACTION_ABORTABLE.</summary>
internal sealed class AddPartitionsToTxnHandler(TransactionCoordinator coordinator, Func<MetadataImage> image)
    : IRequestHandler
{
    private const short FirstVersionWithFenced = 2;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var add = (AddPartitionsToTxnRequest)request;
        short version = context.Version;
        var response = new AddPartitionsToTxnResponse();
        if (!IsFromBroker(version))
        {
            var requested = new TransactionalProducerId(
                add.V3AndBelowTransactionalId, add.V3AndBelowProducerId, add.V3AndBelowProducerEpoch);
            response.ResultsByTopicV3AndBelow =
                await RespondAsync(version, requested, verifiesOnly: false, add.V3AndBelowTopics);
            return response;
        }

        List<(string Id, Task<List<AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult>> Topics)> results = [];
        foreach (AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction transaction in add.Transactions)
        {
            var requested = new TransactionalProducerId(
                transaction.TransactionalId, transaction.ProducerId, transaction.ProducerEpoch);
            results.Add((
                transaction.TransactionalId,
                RespondAsync(version, requested, transaction.VerifyOnly, transaction.Topics)));
        }

        foreach ((string id, Task<List<AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult>> topics) in results)
        {
            response.ResultsByTransaction.Add(new AddPartitionsToTxnResponse.AddPartitionsToTxnResult
            {
                TransactionalId = id,
                TopicResults = await topics,
            });
        }

        return response;
    }

    private static bool IsFromBroker(short version) => BrokerCalls.Include(ApiKey.AddPartitionsToTxn, version);

    /// <summary>Checks one partition. Clients (v0-3) may not add internal topics.</summary>
    private static ErrorCode Check(MetadataImage known, TopicPartition partition, short version) => version switch
    {
        _ when !IsFromBroker(version) && TopicNames.IsInternal(partition.Topic) => ErrorCode.TopicAuthorizationFailed,
        _ when known.Topics.Partition(partition.Topic, partition.Partition) is null =>
            ErrorCode.UnknownTopicOrPartition,
        _ when known.ClosedCopy(partition.Topic) is not null => ErrorCode.PolicyViolation,
        _ => ErrorCode.None,
    };

    private async Task<List<AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult>> RespondAsync(
        short version, TransactionalProducerId requested, bool verifiesOnly,
        List<AddPartitionsToTxnRequest.AddPartitionsToTxnTopic> topics)
    {
        List<TopicPartition> partitions =
        [
            .. topics.SelectMany(static topic =>
                topic.Partitions.Select(index => new TopicPartition(topic.Name, index))),
        ];
        MetadataImage known = image();
        Dictionary<TopicPartition, ErrorCode> errors = [];
        List<TopicPartition> valid = [];
        foreach (TopicPartition partition in partitions)
        {
            ErrorCode error = Check(known, partition, version);
            errors[partition] = error == ErrorCode.None ? ErrorCode.OperationNotAttempted : error;
            if (error == ErrorCode.None)
            {
                valid.Add(partition);
            }
        }

        // For a client, either all partitions are added or none. A broker that asks for a producer passes each error on
        // to that producer, which would not retry OPERATION_NOT_ATTEMPTED. So in a broker's request, a partition that
        // is unknown here must not fail the others.
        if (valid.Count == partitions.Count || (IsFromBroker(version) && valid.Count > 0))
        {
            await SendAsync(version, requested, verifiesOnly, valid, errors);
        }

        return
        [
            .. topics.Select(topic => new AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult
            {
                Name = topic.Name,
                ResultsByPartition =
                [
                    .. topic.Partitions.Select(index =>
                        new AddPartitionsToTxnResponse.AddPartitionsToTxnPartitionResult
                        {
                            PartitionIndex = index,
                            PartitionErrorCode = (short)errors[new TopicPartition(topic.Name, index)],
                        }),
                ],
            }),
        ];
    }

    private async Task SendAsync(
        short version, TransactionalProducerId requested, bool verifiesOnly, List<TopicPartition> partitions,
        Dictionary<TopicPartition, ErrorCode> errors)
    {
        if (verifiesOnly)
        {
            PartitionErrors verified = await coordinator.VerifyAsync(requested, partitions);
            foreach ((TopicPartition partition, ErrorCode result) in verified.Errors)
            {
                errors[partition] = result;
            }

            return;
        }

        short clientVersion = IsFromBroker(version) ? TransactionRules.EpochBumpVersion : (short)0;
        ErrorCode error = await coordinator.AddPartitionsAsync(requested, partitions, clientVersion);
        if (error == ErrorCode.ProducerFenced && version < FirstVersionWithFenced)
        {
            error = ErrorCode.InvalidProducerEpoch;
        }

        foreach (TopicPartition partition in partitions)
        {
            errors[partition] = error;
        }
    }
}
