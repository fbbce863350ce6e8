using KRaftSharp.Broker.Peers;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tiering.Catalog;

/// <summary>Fills a <see cref="CatalogState"/> from the snapshot and the topic, and keeps it current. Thread-safe.
/// </summary>
internal sealed class CatalogLoader
{
    private const string Activity = "read";

    private readonly CatalogServices _services;
    private readonly CatalogState _state;
    private readonly CatalogTopic _topic;
    private readonly CatalogFailures _failures;
    private readonly CancellationToken _stop;
    private readonly CatalogReader _reader;
    private readonly SnapshotFile _snapshots;
    private int _loadedCount;

    public CatalogLoader(
        CatalogServices services, CatalogState state, CatalogTopic topic, CatalogFailures failures,
        CancellationToken stop)
    {
        (_services, _state, _topic, _failures, _stop) = (services, state, topic, failures, stop);
        _reader = new CatalogReader(services, state, topic, ReceiveAsync);
        _snapshots = new SnapshotFile(services, state);
    }

    public required Action<RemotePartition> OnChanged { private get; init; }

    /// <summary>Called for a partition of the catalog's topic that has lost records, with the segments that this node
    /// knows and whose records belong in that partition.</summary>
    public required Action<int, List<RemoteSegment>> OnLoss { private get; init; }

    /// <summary>Adapts to a new image of the topic. One call at a time.</summary>
    public void Follow(TopicImage image)
    {
        bool isFirst = _state.CursorOf(0) is null;
        CatalogSnapshot? snapshot = isFirst ? _snapshots.Read(image.Id) : null;
        _state.Restore(snapshot?.Lists ?? []);
        foreach ((int home, PartitionRegistration partition) in image.Partitions)
        {
            _failures.Set("use", home, partition.HasLeader ? ErrorCode.None : ErrorCode.LeaderNotAvailable);
            while (_state.CursorOf(home) is var before && before?.TopicId != image.Id)
            {
                CatalogPosition start = snapshot?.Positions[home] ?? CatalogPosition.Start;
                Replace(before, new CatalogCursor(image.Id, home, start) { FollowsLoss = !isFirst });
            }
        }

        _reader.Refresh();
    }

    public void Stop()
    {
        _reader.Stop();
        _snapshots.Close();
    }

    /// <summary>Completes when the state has every record that was in a partition of the topic at the call.</summary>
    public async Task ReachEndAsync(int home, CancellationToken cancellation)
    {
        Backoff backoff = _services.NewBackoff();
        while (!await TryReachEndAsync(home, cancellation))
        {
            await backoff.WaitAsync();
        }
    }

    private async Task<bool> TryReachEndAsync(int home, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        if (_topic.ForLookups is not { } topic || _state.CursorOf(home) is not { } cursor
            || cursor.TopicId != topic.Image.Id)
        {
            return false;
        }

        // Ask ListOffsets for the end. A fetch would not do, because a new leader's high watermark can be behind. Such
        // a leader rejects ListOffsets until it has caught up (KIP-207).
        (ErrorCode error, long end) = await topic.FindOffsetAsync(home, PeerMessages.Latest);
        while (error == ErrorCode.None && cursor.Changes.Next is var changed && _state.IsCurrent(cursor))
        {
            if (cursor.IsConfirmed && cursor.Position.Offset >= end)
            {
                MarkLoaded(cursor);
                return true;
            }

            await changed.WaitAsync(cancellation);
        }

        return false;
    }

    private void MarkLoaded(CatalogCursor cursor)
    {
        if (!cursor.MarkLoaded())
        {
            return;
        }

        if (Interlocked.Increment(ref _loadedCount) == _state.PartitionCount)
        {
            CatalogLogMessages.Loaded(_services.Logger, _state.SegmentCount);
        }

        List<RemoteSegmentList> lists = [.. _state.ListsAt(cursor.Partition)];
        if (cursor.FollowsLoss && lists.Count > 0)
        {
            OnLoss(cursor.Partition, [.. lists.SelectMany(static list => list.All)]);
        }

        lists.ForEach(list => OnChanged(list.Partition));
    }

    private void Replace(CatalogCursor? before, CatalogCursor next)
    {
        if (_state.TryReplace(before, next))
        {
            before?.Changes.Raise();
            _services.Start(() => ReachEndAsync(next.Partition, _stop));
        }
    }

    private async Task<bool> ReceiveAsync(CatalogCursor cursor, FetchResponse.PartitionData data)
    {
        if (_stop.IsCancellationRequested || !_state.IsCurrent(cursor))
        {
            return true;
        }

        ErrorCode error = data switch
        {
            { ErrorCode: ErrorCode.OffsetOutOfRange } or { DivergingEpoch.EndOffset: >= 0 } =>
                await RestartAsync(cursor),
            { ErrorCode: ErrorCode.None } => Apply(cursor, data.Records ?? default),
            _ => data.ErrorCode,
        };
        _failures.Set(Activity, cursor.Partition, error);
        return error == ErrorCode.None;
    }

    private ErrorCode Apply(CatalogCursor cursor, ReadOnlyMemory<byte> batches)
    {
        bool hadGap = cursor.Position.HasGap;
        if (_state.Apply(cursor, batches.Span) is not { } changed)
        {
            return ErrorCode.CorruptMessage;
        }

        if (!hadGap && cursor.Position is { HasGap: true, Offset: var offset })
        {
            CatalogLogMessages.Gap(_services.Logger, cursor.Partition, offset);
        }

        if (cursor.IsLoaded)
        {
            changed.ForEach(OnChanged);
        }

        cursor.Changes.Raise();
        _snapshots.SaveIfDue();
        return ErrorCode.None;
    }

    /// <summary>Continues at the start of a log that does not contain the cursor's position.</summary>
    private async Task<ErrorCode> RestartAsync(CatalogCursor cursor)
    {
        if (_topic.ForLookups is not { } topic || topic.Image.Id != cursor.TopicId)
        {
            return ErrorCode.UnknownTopicId;
        }

        (ErrorCode error, long start) = await topic.FindOffsetAsync(cursor.Partition, PeerMessages.Earliest);
        if (error != ErrorCode.None)
        {
            return error;
        }

        bool wasDeleted = start > cursor.Position.Offset;
        if (wasDeleted)
        {
            CatalogLogMessages.Gap(_services.Logger, cursor.Partition, start);
        }

        CatalogPosition position = CatalogPosition.Start with
        {
            Offset = start,
            HasGap = wasDeleted || cursor.Position.HasGap,
        };
        bool followsLoss = !wasDeleted || cursor is { FollowsLoss: true, IsLoaded: false };
        Replace(cursor, new CatalogCursor(cursor.TopicId, cursor.Partition, position) { FollowsLoss = followsLoss });
        _reader.Refresh();
        return ErrorCode.None;
    }
}
