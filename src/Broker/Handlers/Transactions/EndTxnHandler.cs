using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Transactions;

/// <summary>EndTxn v0-5. New in v2: PRODUCER_FENCED; v5 returns the next producer id and epoch (KIP-890).</summary>
internal sealed class EndTxnHandler(TransactionCoordinator coordinator) : IRequestHandler
{
    private const short FirstVersionWithFenced = 2;
    private const short FirstVersionWithBump = 5;

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var end = (EndTxnRequest)request;
        short clientVersion = context.Version >= FirstVersionWithBump ? TransactionRules.EpochBumpVersion : (short)0;
        TransactionResult response = await coordinator.EndAsync(
            new TransactionalProducerId(end.TransactionalId, end.ProducerId, end.ProducerEpoch), end.Committed,
            clientVersion);
        return new EndTxnResponse
        {
            ErrorCode = response.Error == ErrorCode.ProducerFenced && context.Version < FirstVersionWithFenced
                ? ErrorCode.InvalidProducerEpoch
                : response.Error,
            ProducerId = response.ProducerId,
            ProducerEpoch = response.ProducerEpoch,
        };
    }
}
