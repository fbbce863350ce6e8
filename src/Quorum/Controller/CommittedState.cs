using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller;

/// <summary>The metadata image of the committed records.</summary>
/// <remarks>The active controller works with a newer image, which includes the records that it has only appended. If it
/// loses the leadership, these may never commit, so it returns to this image. A standby controller has no other.
/// </remarks>
internal sealed class CommittedState(IReadOnlyList<VersionedRecord> bootstrapRecords)
{
    private readonly MetadataTransaction _transaction = new();
    private volatile MetadataImage _image = MetadataImage.Empty;

    public MetadataImage Image { get => _image; private set => _image = value; }

    /// <summary>The initial records of a new cluster.</summary>
    public IReadOnlyList<VersionedRecord> BootstrapRecords { get; private set; } = bootstrapRecords;

    /// <summary>True when the log ends inside a metadata transaction.</summary>
    public bool IsTransactionOpen => _transaction.IsOpen;

    /// <summary>The offset after the last committed record. Any thread.</summary>
    public long EndOffset => Image.Provenance.EndOffset;

    public void Commit(IReadOnlyList<CommittedBatch> batches)
    {
        MetadataDelta delta = new(Image);
        foreach (CommittedBatch batch in batches)
        {
            foreach (IMetadataRecord record in batch.Records)
            {
                _transaction.Replay(record, delta);
            }
        }

        CommittedBatch last = batches[^1];
        Image = delta.Apply(new LogPoint(last.Epoch, last.LastOffset + 1), last.AppendTimestampMs);
    }

    /// <summary>Replaces the state with a snapshot. A snapshot at offset 0 only provides the bootstrap
    /// records.</summary>
    public void Load(ISnapshotReader reader)
    {
        List<IMetadataRecord> records = [];
        while (reader.ReadBatch() is { } batch)
        {
            records.AddRange(batch);
        }

        if (reader.SnapshotId.EndOffset == 0)
        {
            BootstrapRecords = [.. records.Select(record => new VersionedRecord(record, 0))];
            return;
        }

        MetadataDelta delta = new(MetadataImage.Empty);
        records.ForEach(delta.Replay);
        _transaction.Reset();
        Image = delta.Apply(reader.SnapshotId, reader.LastContainedTimestampMs);
    }

    /// <summary>Replaces the image with the controller's latest one when both end at the same offset. They are equal
    /// then, and only one copy stays in memory.</summary>
    public void Share(MetadataImage same) => Image = same;
}
