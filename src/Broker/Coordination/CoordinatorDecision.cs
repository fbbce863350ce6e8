using KRaftSharp.Log;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Coordination;

/// <summary>The result of a coordinator operation: the records to write and the callbacks to run afterwards.</summary>
/// <remarks>
/// The records are appended and replayed before the next operation runs. Callbacks run on the shard's strand:
/// <see cref="Committed"/> when the high watermark passes the records, <see cref="Failed"/> when the append fails or
/// replication times out. A decision without records commits when all earlier writes are committed.
/// </remarks>
internal sealed record CoordinatorDecision(IReadOnlyList<CoordinatorRecord> Records)
{
    /// <summary>A decision without records or callbacks.</summary>
    public static CoordinatorDecision Nothing { get; } = new([]);

    /// <summary>True if the records may be split over several batches. If a later batch fails, the earlier ones stay
    /// written.</summary>
    public bool IsDivisible { get; init; }

    /// <summary>False if the operation has already changed the state, so the records only persist the change.</summary>
    public bool IsReplayed { get; init; } = true;

    /// <summary>Runs once the records, if any, are appended and replayed; before the next operation.</summary>
    public Action? Appended { get; init; }

    public Action? Committed { get; init; }

    /// <summary>Runs when the write fails. A response that it does not set fails with the same error.</summary>
    public Action<ErrorCode>? Failed { get; init; }

    /// <summary>Set if the records belong to a transaction.</summary>
    public ProducerStamp? Producer { get; init; }

    /// <summary>The token from <see cref="PartitionLog.StartVerification"/>. If set, the transaction must still be open
    /// or verified when the records are appended (KIP-890).</summary>
    public long? Verification { get; init; }

    /// <summary>A transaction marker to write instead of records.</summary>
    public TransactionEnd? End { get; init; }

    public bool HasWrites => Records.Count > 0 || End is not null;

    /// <summary>Creates a decision whose records may be split over several batches. Cleanups use it, because the number
    /// of their records grows with the state, and no request size limits it.</summary>
    public static CoordinatorDecision InBatches(IEnumerable<CoordinatorRecord> records) =>
        new([.. records]) { IsDivisible = true };
}
