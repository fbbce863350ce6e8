using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Coordination;

/// <summary>Reports those failures of a shard that no client is told. They end with the shard.</summary>
internal sealed class ShardFailures(ConditionBoard conditions, Partition partition, Func<bool> isClosed)
{
    private static readonly ConditionKind Unloaded = new(
        "coordinator-unloaded", "A coordinator cannot load its state, so its clients wait",
        "Remove the cause. Then restart this broker, or move the partition's leadership to another replica.")
    {
        IsRed = true,
        PatienceMs = 0,
    };

    private static readonly ConditionKind Unwritten = new(
        "coordinator-writes-failing", "A coordinator cannot write its timeouts and cleanups",
        "Check the replicas and the settings of that topic.")
    {
        LapseMs = 3_900_000, // By default, the rarest cleanup runs once an hour.
    };

    private string Name => $"{partition.TopicPartition}";

    public void LoadFailed(string reason) => conditions.Raise(
        Unloaded, Name, new($"{Name}: cannot load coordinator state: {reason}") { IsGone = isClosed });

    public void Written() => conditions.Clear(Unwritten, partition.TopicPartition);

    public void WriteFailed(int records, ErrorCode error)
    {
        long highWatermark = partition.HighWatermark;
        bool canPass = ErrorCodes.IsRetriable(error);
        ConditionCause cause =
            RequestFailures.CauseOf($"{Name}: the write of {records} record(s) of a timeout or a cleanup fails", error);
        conditions.Raise(Unwritten, Name, cause with
        {
            PatienceMs = canPass ? null : 0,
            IsGone = () => isClosed() || (canPass && partition.HighWatermark > highWatermark),
        });
    }
}
