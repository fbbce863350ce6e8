using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Raft;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Quorum.Metadata.Loading;

/// <summary>Builds images from committed records, publishes them and writes snapshots. Each node has one.</summary>
/// <remarks>
/// <para>This is how a broker learns what the controller has decided. For example, Raft commits a record at offset 500
/// that makes broker 2 the leader of a partition. The loader replays it into a <see cref="MetadataDelta"/>, makes the
/// next <see cref="MetadataImage"/>, and gives both to each subscriber. The replica manager finds the partition in the
/// delta, and changes its role.</para>
/// <para>Subscribers see only committed records, in order, and never a part of a metadata transaction. They get their
/// first image when the node has read up to the high watermark that it knows. Replay and publication run on one strand.
/// See src/Quorum/Metadata/README.md.</para>
/// </remarks>
public sealed class MetadataLoader(
    MetadataLoaderOptions options, IQuorum quorum, Strand strand, TimeProvider time, ILogger logger)
    : IQuorumListener
{
    private const int SnapshotChunkRecords = 1024;

    private readonly List<IMetadataSubscriber> _subscribers = [];

    // The subscribers that have had no image yet. Their first delta must contain the whole image.
    private readonly List<IMetadataSubscriber> _waiting = [];
    private readonly MetadataTransaction _transaction = new();
    private readonly SnapshotTrigger _trigger = new(options);
    private readonly OffsetWaiters _offsetWaiters = new(strand, time);

    // The image with all replayed records. It is ahead of the published image, _current, while the node catches up
    // after its start, and while a metadata transaction is open.
    private MetadataImage _loaded = MetadataImage.Empty;
    private volatile MetadataImage _current = MetadataImage.Empty;
    private volatile Task _applied = Task.CompletedTask;
    private bool _isCaughtUp;

    /// <summary>Raised on the loader's strand for each committed RemoveTopicRecord, also before the first image. A
    /// delta cannot tell such a deletion from a snapshot that lacks the topic.</summary>
    public event Action<Uuid>? TopicRemoved;

    /// <summary>Adds <see cref="ConfigSet.Resolved"/> to an image before it is published.</summary>
    public Func<MetadataImage, MetadataImage> Resolve { get; init; } = static image => image;

    /// <summary>The last published image. Any thread.</summary>
    public MetadataImage Current => _current;

    /// <summary>Completes, on the loader's strand, when all subscribers have <see cref="Current"/>.</summary>
    public Task Applied => _applied;

    /// <summary>Adds a subscriber. Any thread. The first image arrives after this node has caught up with the high
    /// watermark, so that the subscriber never acts on stale metadata at startup.</summary>
    public void Subscribe(IMetadataSubscriber subscriber) => strand.Post(() =>
    {
        _waiting.Add(subscriber);
        InitializeSubscribers();
    });

    /// <summary>Completes, on the loader's strand, when all subscribers have the records before an offset, or after
    /// the limit. Any thread.</summary>
    public Task WaitForOffsetAsync(long endOffset, TimeSpan limit)
    {
        TaskCompletionSource done = new();
        strand.Post(() =>
        {
            if (_current.Provenance.EndOffset >= endOffset)
            {
                done.SetResult();
            }
            else
            {
                _offsetWaiters.Add(endOffset, limit, done);
            }
        });
        return done.Task;
    }

    public void HandleCommit(IReadOnlyList<CommittedBatch> batches) => strand.Post(() => Replay(batches));

    public void HandleLoadSnapshot(ISnapshotReader reader) => strand.Post(() => Load(reader));

    public void HandleLeaderChange(LeaderAndEpoch leader)
    {
    }

    public void HandleSnapshotRequest() => strand.Post(() =>
    {
        if (!_transaction.IsOpen && _loaded.Provenance.EndOffset > 0)
        {
            WriteSnapshot(_loaded);
        }
    });

    private void Replay(IReadOnlyList<CommittedBatch> batches)
    {
        MetadataDelta delta = new(_loaded);
        CommittedBatch last = batches[^1];
        foreach (CommittedBatch batch in batches)
        {
            foreach (var record in batch.Records)
            {
                _transaction.Replay(record, delta);
                if (record is RemoveTopicRecord removal)
                {
                    TopicRemoved?.Invoke(removal.TopicId);
                }
            }

            _trigger.Add(batch);
        }

        _loaded = delta.Apply(new LogPoint(last.Epoch, last.LastOffset + 1), last.AppendTimestampMs);
        Publish(delta);
        if (!_transaction.IsOpen && _trigger.IsDue(time.WallClockMs()))
        {
            WriteSnapshot(_loaded);
        }
    }

    private void Load(ISnapshotReader reader)
    {
        using (reader)
        {
            // The snapshot at offset 0 holds the bootstrap records, which the controller copies to the log.
            if (reader.SnapshotId.EndOffset == 0)
            {
                return;
            }

            MetadataDelta snapshotDelta = new(MetadataImage.Empty);
            while (reader.ReadBatch() is { } records)
            {
                foreach (var record in records)
                {
                    snapshotDelta.Replay(record);
                }
            }

            MetadataImage image = snapshotDelta.Apply(reader.SnapshotId, reader.LastContainedTimestampMs);
            MetadataDelta delta = MetadataDelta.Between(_loaded, image);
            _transaction.Reset();
            _loaded = image;
            _trigger.Reset();
            Publish(delta);
        }
    }

    private void Publish(MetadataDelta delta)
    {
        if (!_isCaughtUp)
        {
            InitializeSubscribers();
            return;
        }

        if (_transaction.IsOpen)
        {
            return;
        }

        // Images are not published while a transaction is open. After its end, the subscribers need the changes since
        // the last published image, and not only those of the last batches.
        MetadataDelta published = ReferenceEquals(delta.Before, _current)
            ? delta
            : MetadataDelta.Between(_current, _loaded);
        TaskCompletionSource applied = new();
        _applied = applied.Task;
        _current = _loaded = Resolve(_loaded);
        foreach (IMetadataSubscriber subscriber in _subscribers)
        {
            subscriber.OnMetadataUpdate(published, _loaded);
        }

        applied.SetResult();
        InitializeSubscribers();
    }

    private void InitializeSubscribers()
    {
        if (!_isCaughtUp)
        {
            long end = _loaded.Provenance.EndOffset;
            if (end == 0 || end < quorum.HighWatermark || _transaction.IsOpen)
            {
                return;
            }

            _isCaughtUp = true;
            _current = _loaded = Resolve(_loaded);
            MetadataLogMessages.CaughtUp(logger, quorum.NodeId, end);
        }

        MetadataDelta? everything = null;
        foreach (IMetadataSubscriber subscriber in _waiting)
        {
            _subscribers.Add(subscriber);
            subscriber.OnMetadataUpdate(everything ??= MetadataDelta.Between(MetadataImage.Empty, _current), _current);
        }

        _waiting.Clear();
        _offsetWaiters.Reached(_current.Provenance.EndOffset);
    }

    private void WriteSnapshot(MetadataImage content)
    {
        _trigger.Reset();
        using ISnapshotWriter? writer = quorum.CreateSnapshot(_loaded.Provenance, _loaded.LastTimestampMs);
        if (writer is null)
        {
            return;
        }

        foreach (VersionedRecord[] chunk in ImageWriter.Records(content).Chunk(SnapshotChunkRecords))
        {
            writer.Append(chunk);
        }

        writer.Freeze();
        MetadataLogMessages.SnapshotWritten(
            logger, quorum.NodeId, _loaded.Provenance.EndOffset, _loaded.Provenance.Epoch, writer.SizeBytes);
    }
}
