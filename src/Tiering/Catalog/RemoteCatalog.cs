using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Tiering.Catalog;

/// <summary>A broker's catalog of remote segments, on Kafka's topic <c>__remote_log_metadata</c> (KIP-405).</summary>
/// <remarks>
/// <para>An object in the store proves nothing: its upload may have stopped halfway, or come from a leader that was
/// already replaced. So the brokers share one list of the copies, the catalog. A leader records that a copy has
/// started, uploads it, and records that it is finished. Only a finished copy is read, or lets a replica delete its own
/// segment.</para>
/// <para>The catalog starts with the first metadata image, which must be newer than the node's last stop. The broker
/// does not wait for it. See docs/internals/tiering.md.</para>
/// </remarks>
internal sealed class RemoteCatalog : IRemoteCatalog, IMetadataSubscriber
{
    private const long MaxCreationPauseMs = 10_000;

    private readonly CancellationTokenSource _stop = new();
    private readonly ChangeSignal _metadataChanges = new();
    private readonly CatalogServices _services;
    private readonly CatalogState _state;
    private readonly CatalogFailures _failures;
    private readonly CatalogTopic _topic;
    private readonly CatalogWriter _writer;
    private readonly CatalogLoader _loader;
    private TopicImage? _lastTopic;
    private bool _hasStarted;

    public RemoteCatalog(CatalogServices services)
    {
        _services = services;
        _state = new CatalogState(services.Options.Partitions);
        _failures = new CatalogFailures(services);
        _topic = new CatalogTopic(services);
        _loader = new CatalogLoader(services, _state, _topic, _failures, _stop.Token)
        {
            OnChanged = partition => Changed?.Invoke(partition),
            OnLoss = RecordAgain,
        };
        _writer = new CatalogWriter(services, _topic, _failures, home => _loader.ReachEndAsync(home, _stop.Token));
    }

    public event Action<RemotePartition>? Changed;

    public IReadOnlyList<RemotePartition> Partitions => [.. _state.Lists.Select(static list => list.Partition)];

    /// <summary>The remote segments of the whole cluster.</summary>
    public long SegmentCount => _state.SegmentCount;

    public string? Error => _failures.Lasting;

    public bool IsComplete => Homes.All(home => _state.CursorOf(home) is { IsLoaded: true, Position.HasGap: false });

    /// <summary>The sum of the offsets up to which this node has read the topic's partitions.</summary>
    public long Progress => Homes.Sum(home => _state.CursorOf(home)?.Position.Offset ?? 0);

    private IEnumerable<int> Homes => Enumerable.Range(0, _state.PartitionCount);

    public RemoteSegmentList? SegmentsOf(Uuid topicId, int partition)
    {
        if (_state.CursorOf(_state.HomeOf(topicId, partition)) is not { IsLoaded: true } cursor)
        {
            return null;
        }

        // If a new cursor has replaced this one in the meantime, it is reading the partition again from the start, and
        // the list may show an old state. So the list counts only if the cursor is still current.
        RemoteSegmentList list = _state.ListOf(topicId, partition);
        return _state.IsCurrent(cursor) ? list : null;
    }

    public async Task<RemoteSegmentList> CatchUpAsync(Uuid topicId, int partition, CancellationToken cancellation)
    {
        await CallAsync(limit => _loader.ReachEndAsync(_state.HomeOf(topicId, partition), limit), cancellation);
        return _state.ListOf(topicId, partition);
    }

    public Task CatchUpAllAsync(CancellationToken cancellation) => CallAsync(
        limit => Task.WhenAll(Homes.Select(home => _loader.ReachEndAsync(home, limit))), cancellation);

    public async Task<bool> RecordAsync(RemoteSegment segment, CancellationToken cancellation)
    {
        byte[] value = SegmentRecords.Encode(
            segment with { BrokerId = _services.BrokerId, EventTimestampMs = _services.Time.WallClockMs() });
        await CallAsync(limit => _writer.WriteAsync(_state.HomeOf(segment.Partition), value, limit), cancellation);
        RemoteSegment? recorded = _state.ListOf(segment.Partition.TopicId, segment.Partition.Index).Find(segment.Id);
        return (recorded?.State ?? RemoteSegmentState.DeleteFinished) == segment.State;
    }

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        image.Topics.TryGet(TopicNames.RemoteLogMetadata, out TopicImage? topic);
        if (!_hasStarted)
        {
            _hasStarted = true;
            _services.Start(SuperviseAsync);
        }
        else if (!ReferenceEquals(topic, _lastTopic) || (topic is null && delta.ChangedBrokers.Count > 0))
        {
            _metadataChanges.Raise();
        }

        _lastTopic = topic;
    }

    /// <summary>Fails all calls and saves the snapshot. No disk access follows.</summary>
    public Task StopAsync()
    {
        _stop.Cancel();
        _metadataChanges.Raise();
        return _services.Storage.RunFlushesAsync(_loader.Stop);
    }

    private async Task SuperviseAsync()
    {
        long pauseMs = Math.Max(1, _services.Options.RetryIntervalMs);
        while (!_stop.IsCancellationRequested)
        {
            Task changed = _metadataChanges.Next;
            if (_topic.ForLookups is { Image: var image })
            {
                _failures.SetTopicError(null);
                _loader.Follow(image);
                await changed;
            }
            else
            {
                await _topic.CreateIfMissingAsync();
                _failures.SetTopicError(_topic.Error);
                await Task.WhenAny(changed, _services.Time.DelayAsync(pauseMs));
                pauseMs = Math.Max(pauseMs, Math.Min(2 * pauseMs, MaxCreationPauseMs));
            }

            // The wait may have ended inside OnMetadataUpdate. Move to another thread, so that this loop does not hold
            // up the metadata loader.
            await Task.Yield();
        }
    }

    /// <summary>Limits the time of a call. The caller resumes on a thread that may wait for a disk.</summary>
    private async Task CallAsync(Func<CancellationToken, Task> call, CancellationToken cancellation)
    {
        long waitMs = _services.Options.WaitMs;
        using CancellationTokenSource timeout = new(TimeExtensions.TimerDelay(waitMs), _services.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token, _stop.Token);
        try
        {
            await call(limit.Token).WaitAsync(limit.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            string reason = _failures.Oldest ?? $"{TopicNames.RemoteLogMetadata} was not read in {waitMs} ms";
            throw new ObjectStoreException(
                ObjectStoreError.Unavailable, _stop.IsCancellationRequested ? "the node is shutting down" : reason);
        }
        finally
        {
            await Task.Yield();
        }
    }

    /// <summary>Writes the known segments again into a partition of the catalog's topic that has lost records.
    /// Otherwise other nodes would not find these segments, and would take their objects for orphans.</summary>
    private void RecordAgain(int home, List<RemoteSegment> segments)
    {
        CatalogLogMessages.RecordsLost(_services.Logger, home, segments.Count);
        foreach (RemoteSegment segment in segments)
        {
            RemoteSegment started = segment with { State = RemoteSegmentState.CopyStarted };
            _ = _writer.WriteAsync(home, SegmentRecords.Encode(started), _stop.Token);
            _ = _writer.WriteAsync(home, SegmentRecords.Encode(segment), _stop.Token);
        }
    }
}
