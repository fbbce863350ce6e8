using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>Buffers the records of a metadata transaction (KIP-866). Applies them at its end or drops them on
/// abort.</summary>
/// <remarks>Raft commits batch by batch, so a controller that fails can leave half of a change that spans several
/// batches. Such a change stands between a begin record and an end record. If the end is missing, the next active
/// controller appends an abort record, and no node ever applies the first half. This is unrelated to the transactions
/// of producers.</remarks>
internal sealed class MetadataTransaction
{
    private readonly List<IMetadataRecord> _waiting = [];

    public bool IsOpen { get; private set; }

    /// <summary>Replays a record into the delta, now or when its transaction ends.</summary>
    public void Replay(IMetadataRecord record, MetadataDelta delta)
    {
        switch (record)
        {
            case BeginTransactionRecord:
                Invariant.Require(!IsOpen, "metadata transactions do not nest");
                IsOpen = true;
                break;
            case EndTransactionRecord:
                Invariant.Require(IsOpen, "a metadata transaction that ends has begun");
                _waiting.ForEach(delta.Replay);
                Reset();
                break;
            case AbortTransactionRecord:
                Invariant.Require(IsOpen, "a metadata transaction that ends has begun");
                Reset();
                break;
            case var waiting when IsOpen:
                _waiting.Add(waiting);
                break;
            default:
                delta.Replay(record);
                break;
        }
    }

    public void Reset()
    {
        IsOpen = false;
        _waiting.Clear();
    }
}
