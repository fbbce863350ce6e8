using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The DeleteRecords requests of one partition that wait for the low watermark, which is the lowest log start
/// offset of all live replicas. Owned by the partition's strand.</summary>
internal sealed class LowWatermarkQueue
{
    private readonly List<RecordDeletion> _waiting = [];

    public int Count => _waiting.Count;

    public void Add(RecordDeletion deletion) => _waiting.Add(deletion);

    public void Release(long lowWatermark) => _waiting.RemoveAll(deletion =>
        deletion.IsDone
        || (deletion.TargetOffset <= lowWatermark && deletion.Complete(ErrorCode.None, lowWatermark)));

    public void FailAll(ErrorCode error)
    {
        foreach (RecordDeletion deletion in _waiting)
        {
            deletion.Complete(error, -1);
        }

        _waiting.Clear();
    }
}
