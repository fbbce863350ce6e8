using KRaftSharp.Log;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Space;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Decides which writes of one replica its disk has room for. Any thread.</summary>
/// <remarks>A disk that is completely full would also stop the metadata log, offset commits and the markers that end
/// transactions. So a log directory keeps a reserve, and writes stop in the order of <see cref="SpaceUse"/>: producers
/// first, then in-sync followers, and the brokers' own topics last. This class says of which kind a write is, and
/// remembers a refusal, which makes the replica step back (see <see cref="ReplicaFitness"/>).</remarks>
/// <param name="directory">Null on a node without a reserve.</param>
internal sealed class ReplicaSpace(DirectorySpace? directory, string topic, int brokerId)
{
    private readonly bool _isOwnTopic =
        TopicNames.IsInternal(topic) || topic is TopicNames.RemoteLogMetadata or SchemasTopic.Name;

    private volatile bool _hasRefused;

    public bool IsLow => directory?.IsLow == true;

    /// <summary>True if the disk is low and the last write found no room. A replica that nobody writes to delays
    /// nobody, even on a full disk, so it need not leave the ISR.</summary>
    public bool IsBlocking => _hasRefused && IsLow;

    /// <summary>The reason for a refusal. It names no path, because any producer can read it.</summary>
    public string Reason =>
        $"The disk of broker {brokerId} is full. Writes resume when it has free space: delete a topic, "
        + "lower a retention, or enlarge the disk.";

    public bool HasRoom(SpaceUse use, long bytes = 0) =>
        directory?.HasRoom(_isOwnTopic ? SpaceUse.Coordination : use, bytes) != false;

    /// <summary>Like <see cref="HasRoom"/>, for a write that somebody waits for.</summary>
    public bool Admit(SpaceUse use, long bytes)
    {
        bool hasRoom = HasRoom(use, bytes);
        _hasRefused = !hasRoom;
        return hasRoom;
    }

    public void ForgetRefusal() => _hasRefused = false;

    /// <summary>Returns None, or an error after which the sender of the batch tries again.</summary>
    /// <param name="bytesAhead">The size of the admitted batches that are not written yet.</param>
    public ErrorCode AdmitAsLeader(in LeaderAppend append, long bytesAhead = 0)
    {
        bool isClient = append.Origin == AppendOrigin.Client && !_isOwnTopic;
        if (Admit(isClient ? SpaceUse.NewData : SpaceUse.Coordination, bytesAhead + append.Records.Length))
        {
            return ErrorCode.None;
        }

        // A coordinator would take a storage error to mean that it has lost its partition, so it gets another error.
        return isClient ? ErrorCode.KafkaStorageError : ErrorCode.NotEnoughReplicas;
    }

    /// <summary>Tests if a follower may append these records. A follower may use a part of the reserve if it is in the
    /// ISR, where producers wait for it, or if it copies records again that it has lost. One that only catches up may
    /// not.</summary>
    public bool AdmitAsFollower(ReadOnlySpan<byte> records, ReplicaView view, PartitionLog log)
    {
        bool isUpkeep = IsLow
            && (view.Isr.Contains(brokerId) || log.Damage.Any(static range => range.Kind == DamageKind.LostEnd));
        SpaceUse use = isUpkeep ? SpaceUse.Upkeep : SpaceUse.NewData;
        return Admit(IsLow && AreMarkers(records) ? SpaceUse.Coordination : use, records.Length);
    }

    private static bool AreMarkers(ReadOnlySpan<byte> records)
    {
        foreach (RecordBatchView batch in new RecordBatchEnumerator(records))
        {
            if (!batch.IsControl)
            {
                return false;
            }
        }

        return true;
    }
}
