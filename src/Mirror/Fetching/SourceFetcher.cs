using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.Sources;
using KRaftSharp.Mirror.State;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Mirror.Fetching;

/// <summary>Copies the partitions of a mirror that one broker of the source leads, as a consumer reads them. One
/// request is in flight. A partition goes back to the link after any error, and is checked again when it returns.
/// </summary>
/// <remarks>Every request names the source's leader epoch, so a check holds until the source reports another.</remarks>
internal sealed class SourceFetcher(
    SourceChannel channel, IFetcherOwner link, FetchedWriter writer, MirrorServices services)
{
    public const int MaxBytes = 12 * 1024 * 1024;
    public const int MinBytes = 128 * 1024;

    private const int FirstBytes = 1024 * 1024;
    private const int MaxWaitMs = 500;
    private const int MinWaitMs = 2;
    private const int NearSourceMs = 5;
    private const int QuickResponseMs = 1000;
    private const int SlowResponseMs = 4000;
    private const int UpstreamIntervalMs = 2000;

    // A partition pauses when this much is not yet replicated in this cluster. Otherwise its followers might never
    // reach the leader's end, and would leave the ISR.
    private const long MaxUnreplicatedBytes = 16 * 1024 * 1024;

    private readonly Dictionary<TopicPartition, MirroredPartition> _owned = [];
    private readonly List<MirroredPartition> _unchecked = [];
    private readonly List<MirroredPartition> _outOfRange = [];
    private readonly List<MirroredPartition> _paused = [];
    private readonly HashSet<MirroredPartition> _behindStart = [];
    private readonly SourceContact _contact = new();
    private SourceSession _session = new(maxVersion: 0);
    private int _maxBytes = FirstBytes;
    private long _fastestMs = long.MaxValue;
    private long _lastPauseMs;
    private long _upstreamDueMs = long.MaxValue;
    private volatile bool _isReviewDue;

    public SourceChannel Channel => channel;

    /// <summary>True if the broker has not responded for much longer than a fetch waits. Any thread.</summary>
    public bool IsSilent => services.NowMs - _contact.HeardMs > SlowResponseMs;

    /// <summary>Makes the fetcher look for partitions that have ended or are out of date. Any thread.</summary>
    public void Review() => _isReviewDue = true;

    /// <summary>Runs until it has no partition, or its connection fails. Returns the cause of that failure.</summary>
    public async Task<SourceError?> RunAsync()
    {
        _contact.HeardMs = services.NowMs;
        if (!await channel.ConnectAsync())
        {
            return channel.Error;
        }

        _session = new SourceSession(channel.FetchVersion);
        while (link.TakeNew(this, isIdle: _owned.Count == 0) is { } added)
        {
            added.ForEach(Take);
            ReturnOutdated();
            await PollAsync();
            if (!await ReadUpstreamAsync() || !await CheckEpochsAsync() || !await CheckRangesAsync()
                || !await FetchAsync())
            {
                return channel.Error;
            }
        }

        return null;
    }

    /// <summary>Returns the remaining partitions after <see cref="RunAsync"/>.</summary>
    public void ReturnAll(SourceError? error)
    {
        _unchecked.Clear();
        _outOfRange.Clear();
        _paused.Clear();
        _owned.Values.ToList().ForEach(partition => Return(partition, error));
    }

    private void Take(MirroredPartition partition)
    {
        if (partition.IsEnded)
        {
            link.TakeBack(partition);
            return;
        }

        if (_owned.GetValueOrDefault(partition.Name) is { } earlier)
        {
            Return(earlier, null);
        }

        _owned[partition.Name] = partition;
        (partition.RepeatsLastBatch, partition.AbsentEpoch, partition.Gap) = (!partition.Position.IsStart, -1, default);
        _upstreamDueMs = partition.Upstream is null ? _upstreamDueMs : long.MinValue;
        _unchecked.Add(partition);
    }

    private bool Owns(MirroredPartition partition) => _owned.GetValueOrDefault(partition.Name) == partition;

    private void Return(MirroredPartition partition, SourceError? error)
    {
        _owned.Remove(partition.Name);
        _session.Remove(partition);
        _behindStart.Remove(partition);
        _paused.Remove(partition);
        partition.Lag.Leave(partition.EndOffset);
        partition.SkipTo = 0;
        if (error is not null)
        {
            partition.Fail(error, services.NowMs);
        }

        link.TakeBack(partition);
    }

    private void ReturnOutdated()
    {
        // The exchange is a fence. A plain store could take effect after the reads below, and erase a newer request.
        if (Interlocked.Exchange(ref _isReviewDue, false))
        {
            _owned.Values.Where(static one => one.IsEnded || one.IsOutdated).ToList()
                .ForEach(partition => Return(partition, null));
        }
    }

    /// <summary>Continues the partitions that wait for our own replicas.</summary>
    private async Task PollAsync()
    {
        foreach (MirroredPartition partition in _paused.FindAll(
            static one => one.Partition.HighWatermark >= one.Window.Offset))
        {
            _paused.Remove(partition);
            _session.Add(partition);
        }

        foreach (MirroredPartition partition in _behindStart.Count == 0 ? [] : _behindStart.ToArray())
        {
            if (await writer.MoveStartAsync(partition) is { } error)
            {
                Return(partition, error);
            }
            else if (partition.SourceStart <= partition.Partition.Log.LogStartOffset)
            {
                _behindStart.Remove(partition);
            }
        }
    }

    /// <summary>Asks how current the topics are that the broker itself copies from elsewhere.</summary>
    private async Task<bool> ReadUpstreamAsync()
    {
        if (services.NowMs < _upstreamDueMs)
        {
            return true;
        }

        List<MirroredPartition> copies = [.. _owned.Values.Where(static one => one.Upstream is not null)];
        _upstreamDueMs = copies.Count == 0 ? long.MaxValue : services.NowMs + UpstreamIntervalMs;
        if (await channel.DescribeAsync(copies.Select(static one => one.Name.Topic).Distinct()) is not { } response)
        {
            return false;
        }

        SourceMetadata metadata = new(response);
        foreach (MirroredPartition partition in copies)
        {
            CopyOriginData? origin = CopyOrigins.Of(metadata.Topic(partition.Name.Topic));
            if (partition.HasUpstream(origin))
            {
                partition.Upstream = origin;
            }
            else
            {
                Return(partition, new($"The origin of topic {partition.Name.Topic} is changing at the source."));
            }
        }

        return true;
    }

    private async Task<bool> CheckEpochsAsync()
    {
        if (TakeOwned(_unchecked) is not { } partitions)
        {
            return true;
        }

        if (await channel.FindEpochEndsAsync(partitions.Select(static one => one.AtSource)) is not { } ends)
        {
            return false;
        }

        partitions.ForEach(one => Continue(
            one,
            ends.TryGetValue(one.Name, out var end)
                ? SourceChecks.CheckEpochEnd(one, one.AtSource.CopiedEpoch, end)
                : null));
        return true;
    }

    private async Task<bool> CheckRangesAsync()
    {
        if (TakeOwned(_outOfRange) is not { } partitions)
        {
            return true;
        }

        List<SourcePartition> asked = partitions.ConvertAll(static partition => partition.AtSource);
        if (await channel.ListOffsetsAsync(asked, PeerMessages.Earliest) is not { } starts
            || await channel.ListOffsetsAsync(asked, PeerMessages.Latest) is not { } ends)
        {
            return false;
        }

        partitions.ForEach(one => Continue(
            one, SourceChecks.CheckRange(one, starts.GetValueOrDefault(one.Name), ends.GetValueOrDefault(one.Name))));
        return true;
    }

    private List<MirroredPartition>? TakeOwned(List<MirroredPartition> waiting)
    {
        List<MirroredPartition>? taken = waiting.Count == 0 ? null : waiting.FindAll(Owns);
        waiting.Clear();
        return taken is [] ? null : taken;
    }

    private void Continue(MirroredPartition partition, SourceError? error)
    {
        if (error is null)
        {
            _session.Add(partition);
        }
        else
        {
            Return(partition, error);
        }
    }

    private async Task<bool> FetchAsync()
    {
        long startMs = Math.Max(services.NowMs, channel.FreeAtMs);
        int waitMs = _paused.Count + _behindStart.Count == 0
            ? MaxWaitMs
            : (int)Math.Clamp((startMs - _lastPauseMs) / 2, MinWaitMs, MaxWaitMs);
        if (_session.IsEmpty)
        {
            await services.Time.DelayAsync(_owned.Count == 0 ? MinWaitMs : waitMs);
            return true;
        }

        FetchRequest request = new()
        {
            MaxWaitMs = waitMs,
            MinBytes = 1,
            MaxBytes = Math.Min(_maxBytes, link.MaxFetchBytes),
        };
        _session.Fill(request, MaxBytes);
        using RpcResult? result = await channel.FetchAsync(request, _session.Version);
        if (result?.Response is not FetchResponse response)
        {
            return false;
        }

        if (response.ErrorCode != ErrorCode.None)
        {
            // The broker may have restarted, so the connection and all logs are checked again.
            ReturnAll(new($"The source has responded with {ErrorCodes.KafkaName(response.ErrorCode)} to a fetch."));
            return false;
        }

        _session.Accepted(response.SessionId);
        List<SourceBatches> pieces = PiecesOf(response);
        Resize(request.MaxBytes, pieces.Sum(static piece => piece.Batches.Length), services.NowMs - startMs);
        await writer.WriteAsync(pieces, OnWritten);
        _contact.HeardMs = Math.Max(services.NowMs, channel.FreeAtMs);
        if (response is not { ThrottleTimeMs: > 0, Responses: [] })
        {
            _contact.ObservedMs = services.NowMs;
        }

        return true;
    }

    private List<SourceBatches> PiecesOf(FetchResponse response)
    {
        List<SourceBatches> pieces = [];
        long nowMs = services.NowMs;
        foreach (FetchResponse.FetchableTopicResponse topic in response.Responses)
        {
            foreach (FetchResponse.PartitionData data in topic.Partitions)
            {
                if (_session.Find(topic, data.PartitionIndex) is { } partition && Read(partition, data) is { } read)
                {
                    partition.Lag.Observe(data.HighWatermark, partition.EndOffset, _contact, nowMs);
                    partition.SourceStart = data.LogStartOffset;
                    partition.CheckedEpoch =
                        partition is { AbsentEpoch: >= 0, RepeatsLastBatch: true } ? -1 : partition.SourceEpoch;
                    pieces.Add(new SourceBatches(partition, read));
                }
            }
        }

        return pieces;
    }

    /// <summary>Returns null after it has handled an error of the partition.</summary>
    private ForeignRead? Read(MirroredPartition partition, FetchResponse.PartitionData data)
    {
        if (data.ErrorCode == ErrorCode.OffsetOutOfRange && partition.RepeatsLastBatch)
        {
            partition.RepeatsLastBatch = false;
            _session.Moved(partition);
            return null;
        }

        if (data.ErrorCode == ErrorCode.OffsetOutOfRange)
        {
            _session.Remove(partition);
            partition.Gap = default;
            _behindStart.Remove(partition);
            _outOfRange.Add(partition);
            return null;
        }

        if (data.ErrorCode != ErrorCode.None)
        {
            Return(partition, SourceChecks.ErrorOf(partition, data.ErrorCode));
            return null;
        }

        // The log start of another log must not delete our records.
        ForeignRead read = SourceChecks.Read(partition, data);
        if (read.End == ReadEnd.OtherLog)
        {
            Return(partition, SourceChecks.CheckEnd(partition, read));
            return null;
        }

        return read;
    }

    private void OnWritten(MirroredPartition partition, SourceError? error)
    {
        if (!Owns(partition))
        {
            return;
        }

        if (error is not null)
        {
            Return(partition, error);
            return;
        }

        // Each attempt first fetches the last copied batch again, and that can succeed while the next batch still
        // fails. So the failures end only when the log has grown or has caught up.
        if (partition.EndOffset > partition.FailedAt || partition.EndOffset >= partition.Lag.SourceEnd)
        {
            partition.Succeed();
        }

        _session.Moved(partition);
        if (partition.SourceStart > partition.Partition.Log.LogStartOffset && _behindStart.Add(partition))
        {
            _lastPauseMs = services.NowMs;
        }

        if (partition.Window.Bytes > MaxUnreplicatedBytes)
        {
            _session.Remove(partition);
            _paused.Add(partition);
            _lastPauseMs = services.NowMs;
        }
    }

    /// <summary>Fits the size of responses to the network: large ones hide its latency, but must arrive in time.
    /// From a near source they stay small, because that costs less CPU time.</summary>
    private void Resize(int asked, int received, long elapsedMs)
    {
        _fastestMs = Math.Min(_fastestMs, elapsedMs);
        if (elapsedMs > SlowResponseMs)
        {
            _maxBytes = Math.Max(MinBytes, asked / 2);
        }
        else if (elapsedMs < QuickResponseMs && received > asked / 2)
        {
            _maxBytes = Math.Min(_fastestMs <= NearSourceMs ? FirstBytes : MaxBytes, asked * 2);
        }
    }
}
