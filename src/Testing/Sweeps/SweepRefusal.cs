using System.Diagnostics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Server.Faults;

namespace KRaftSharp.Testing.Sweeps;

/// <summary>Decides which writes are refused in a run of a <see cref="FaultSweep"/> whose fault is a refused write. The
/// first write always is. Depending on the fault, later ones are refused too for some seconds, or only as far as a
/// producer's sequence numbers need it. Thread-safe.</summary>
/// <param name="hasMovedOn">True once the service has committed or failed.</param>
internal sealed class SweepRefusal(Mishap mishap, Func<bool> hasMovedOn)
{
    private const int MaxRefusals = 12;
    private static readonly TimeSpan MaxTime = TimeSpan.FromSeconds(8);

    private readonly Lock _gate = new();
    private readonly long _begun = Stopwatch.GetTimestamp();
    private readonly HashSet<Sender> _awaited = [];
    private int _writes;

    public FaultRule Rule { get; } = mishap == Mishap.Retry
        ? FaultKind.RefuseWrites.Rule with { Error = ErrorCode.NotEnoughReplicas }
        : FaultKind.RefuseWrites.Rule;

    public bool Refuses(ClientRequest write)
    {
        lock (_gate)
        {
            bool isFirst = ++_writes == 1;
            return mishap switch
            {
                // A service can give up after a few tries, or turn to a topic for dead letters and ignore the error
                // there. So all writes are refused until it commits, fails, or has shown that it persists.
                Mishap.Refuse => _writes <= MaxRefusals && !hasMovedOn() && Stopwatch.GetElapsedTime(_begun) < MaxTime,
                Mishap.Retry => RefusesInSequence(write, isFirst),
                _ => isFirst,
            };
        }
    }

    private static IEnumerable<(Sender Sender, bool IsFirst)> IdempotentBatchesOf(ClientRequest write)
    {
        foreach (ProduceRequest.TopicProduceData topic in ((ProduceRequest)write.Message).TopicData)
        {
            foreach (ProduceRequest.PartitionProduceData data in topic.PartitionData)
            {
                if (data.Records is { } bytes && RecordBatchView.TryParse(bytes.Span, out RecordBatchView batch)
                    && batch.HasProducerId)
                {
                    TopicPartition partition = write.PartitionOf(topic.Name, topic.TopicId, data.Index);
                    yield return (new(batch.ProducerId, batch.ProducerEpoch, partition), batch.BaseSequence == 0);
                }
            }
        }
    }

    // As in Kafka, a partition accepts any sequence from a producer that it does not know. So after the very first
    // batch of an idempotent producer is refused, its next batch could overtake it, and the sweep would blame the
    // service. Refuse that producer's later batches too, until it has sent the first one again.
    private bool RefusesInSequence(ClientRequest write, bool isFirstWrite)
    {
        var isFirstBatch = IdempotentBatchesOf(write).ToLookup(one => one.IsFirst, one => one.Sender);
        if (isFirstWrite || _awaited.Overlaps(isFirstBatch[false]))
        {
            _awaited.UnionWith(isFirstBatch[true]);
            return true;
        }

        _awaited.ExceptWith(isFirstBatch[true]);
        return false;
    }

    private readonly record struct Sender(long ProducerId, short Epoch, TopicPartition Partition);
}
