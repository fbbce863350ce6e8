using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Broker.Handlers;

/// <summary>A producer has several batches in flight, and the ISR recovers between two of them. The log has its batch
/// 0. OUT_OF_ORDER_SEQUENCE_NUMBER would make librdkafka double records.</summary>
public sealed class PipelinedBatchTests
{
    private readonly ManualCluster _cluster = new();

    public PipelinedBatchTests()
    {
        _cluster.WithOrders("min.insync.replicas=3");
        AssertEach(ErrorCode.None, 0);
    }

    [Fact]
    public void Batches_BehindARejectedOne_GetItsErrorAndAreWrittenAtTheRetry()
    {
        RejectForLackOfReplicas(1);

        AssertEach(ErrorCode.NotEnoughReplicas, 2, 3);

        AssertEach(ErrorCode.None, 1, 2, 3);
    }

    [Fact]
    public void Batches_BehindOneThatIsRejectedAgain_GetItsErrorAgain()
    {
        RejectForLackOfReplicas(1, 2, 3, 1);

        AssertEach(ErrorCode.NotEnoughReplicas, 2, 3);
    }

    [Fact]
    public void Batches_ComeAgainWithoutTheRejectedOne_AreOutOfOrder()
    {
        RejectForLackOfReplicas(1);
        AssertEach(ErrorCode.NotEnoughReplicas, 2, 3);

        AssertEach(ErrorCode.OutOfOrderSequenceNumber, 2, 3);
    }

    private void RejectForLackOfReplicas(params int[] sequences)
    {
        _cluster.Fence(3);
        AssertEach(ErrorCode.NotEnoughReplicas, sequences);
        _cluster.Run(() => _cluster.Nodes[3].SetOperatorFence(false));
        _cluster.Advance(5000);
    }

    private void AssertEach(ErrorCode expected, params int[] sequences)
    {
        foreach (int sequence in sequences)
        {
            byte[] batch = Orders.Batch(1, new() { ProducerId = 7, ProducerEpoch = 0, BaseSequence = sequence });
            Assert.Equal(
                expected, _cluster.Connect().Produce(batch).Await().Responses[0].PartitionResponses[0].ErrorCode);
        }
    }
}
