namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The parts of a segment's <c>.indexes</c> object, in their order there.</summary>
public enum IndexKind
{
    Offset,
    Timestamp,
    ProducerSnapshot,
    LeaderEpoch,
    Transaction,
}
