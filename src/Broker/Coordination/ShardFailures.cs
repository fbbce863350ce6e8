using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Coordination;

/// <summary>Reports the failures of a shard that no client would see as health conditions: a failed load, or a failed
/// write of a timer or a cleanup. The conditions end when the shard closes.</summary>
internal sealed class ShardFailures(ConditionBoard conditions, Partition partition, Func<bool> isClosed)
{
    private string Name => $"{partition.TopicPartition}";

    public void LoadFailed(string reason) => conditions.Raise(
        FailureCodes.CoordinatorUnloaded, Name,
        new($"{Name}: cannot load coordinator state: {reason}") { IsGone = isClosed });

    public void Written() => conditions.Clear(FailureCodes.CoordinatorWrites, partition.TopicPartition);

    public void WriteFailed(int records, ErrorCode error)
    {
        long highWatermark = partition.HighWatermark;
        bool canPass = ErrorCodes.IsRetriable(error);
        ConditionCause cause =
            RequestFailures.CauseOf($"{Name}: the write of {records} record(s) of a timeout or a cleanup fails", error);
        conditions.Raise(FailureCodes.CoordinatorWrites, Name, cause with
        {
            PatienceMs = canPass ? null : 0,
            IsGone = () => isClosed() || (canPass && partition.HighWatermark > highWatermark),
        });
    }
}
