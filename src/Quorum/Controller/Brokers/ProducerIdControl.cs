using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Brokers;

/// <summary>Handles AllocateProducerIds: gives a broker a block of 1,000 ids, which the broker hands out to producers.
/// </summary>
/// <remarks>The record stores only the start of the next block, so no id is ever given twice, not even by a later
/// controller.</remarks>
internal sealed class ProducerIdControl(ControllerState state)
{
    public const int BlockSize = 1000;

    public ControllerDecision Allocate(AllocateProducerIdsRequest request)
    {
        ErrorCode error = state.CheckEpoch(request.BrokerId, request.BrokerEpoch);
        long start = state.Image.ProducerIds.NextProducerId;
        if (error == ErrorCode.None && start > long.MaxValue - BlockSize)
        {
            error = ErrorCode.UnknownServerError;
        }

        if (error != ErrorCode.None)
        {
            return ControllerDecision.ResponseOnly(new AllocateProducerIdsResponse { ErrorCode = error });
        }

        ProducerIdsRecord record = new()
        {
            BrokerId = request.BrokerId,
            BrokerEpoch = request.BrokerEpoch,
            NextProducerId = start + BlockSize,
        };
        return new ControllerDecision(
            [new VersionedRecord(record, 0)],
            new AllocateProducerIdsResponse { ProducerIdStart = start, ProducerIdLen = BlockSize });
    }
}
