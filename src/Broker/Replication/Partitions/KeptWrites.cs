using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The writes that wait for their acknowledgement while a leader's log is opened again, after a move to
/// another disk or a repair.</summary>
/// <remarks>These records are in the log, and stay there. NOT_LEADER_OR_FOLLOWER would tell librdkafka that they were
/// not written. If its transaction is aborted at that moment, it uses their sequence numbers again, and the first
/// records of the next transaction are dropped as duplicates although that one commits. So the new
/// <see cref="Partition"/> takes the writes over. Their deadlines keep running.</remarks>
internal sealed class KeptWrites(Uuid topicId)
{
    public Uuid TopicId => topicId;

    /// <summary>The end of the log when it was closed.</summary>
    public long EndOffset { get; set; }

    /// <summary>The state of the partition when the log was closed; see <see cref="ReplicationState.Inherit"/>.
    /// </summary>
    public PartitionAssignment? Known { get; set; }

    /// <summary>The change of the ISR that was pending then.</summary>
    public IsrProposal? Pending { get; set; }

    public List<PartitionAppend> Appends { get; } = [];

    /// <summary>Fails the writes that begin below an offset, as a former leader does.</summary>
    public void FailBelow(long offset)
    {
        using WakeScope wakes = WakeList.Open();
        foreach (PartitionAppend append in Appends.Where(append => append.Result.BaseOffset < offset))
        {
            append.Operation.CompleteAppend(append, ErrorCode.NotLeaderOrFollower, wakes);
        }
    }

    public void FailAll() => FailBelow(long.MaxValue);
}
