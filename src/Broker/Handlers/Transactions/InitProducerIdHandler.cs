using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Transactions;

/// <summary>InitProducerId v0-5. An idempotent producer gets a new id at epoch 0 (KIP-98). A transactional producer
/// keeps its id and gets a new epoch. New in v3: recovery after an error (KIP-360); v4: PRODUCER_FENCED.</summary>
internal sealed class InitProducerIdHandler(ProducerIdSource ids, TransactionCoordinator transactions) : IRequestHandler
{
    private const short FirstVersionWithProducer = 3;
    private const short FirstVersionWithFenced = 4;
    private const short NoProducer = -1;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var init = (InitProducerIdRequest)request;
        TransactionResult response = await RespondAsync(init, context);
        return new InitProducerIdResponse
        {
            ErrorCode = response.Error == ErrorCode.ProducerFenced && context.Version < FirstVersionWithFenced
                ? ErrorCode.InvalidProducerEpoch
                : response.Error,
            ProducerId = response.ProducerId,
            ProducerEpoch = response.ProducerEpoch,
        };
    }

    private async Task<TransactionResult> RespondAsync(InitProducerIdRequest init, RequestContext context)
    {
        bool hasHalf = context.Version >= FirstVersionWithProducer
            && (init.ProducerId == NoProducer) != (init.ProducerEpoch == NoProducer);
        if (hasHalf)
        {
            return new TransactionResult(ErrorCode.InvalidRequest);
        }

        if (init.TransactionalId is not { } transactionalId)
        {
            return await ids.NextAsync() is { } id
                ? new TransactionResult(ErrorCode.None, id, 0)
                : new TransactionResult(ErrorCode.CoordinatorLoadInProgress);
        }

        return transactionalId.Length == 0
            ? new TransactionResult(ErrorCode.InvalidRequest)
            : await transactions.InitializeAsync(
                new TransactionalProducerId(transactionalId, init.ProducerId, init.ProducerEpoch)
                {
                    AbortsOnlyStartMs = OwnMessages.AbortCondition.Read(init.UnknownTags),
                },
                init.TransactionTimeoutMs, context.Actor);
    }
}
