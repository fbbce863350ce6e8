using KRaftSharp.Broker.Peers;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Mirror.Sources;
using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Writing;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Mirror.Fetching;

/// <summary>The work of one mirror on this node: finds the source's leader of each partition that this node leads, and
/// gives it to the fetcher for that broker. It ends with its last partition. Thread-safe.</summary>
/// <remarks>
/// <para>A partition has one owner at a time, and only the owner touches its state, except for the flags that end or
/// outdate it. It goes round in this order:</para>
/// <list type="number">
/// <item>It waits in <c>_waiting</c> until its retry is due.</item>
/// <item>The loop of <see cref="RunAsync()"/> holds it, in no collection, and looks up its leader.</item>
/// <item>It is in <c>_given</c>, first in its fetcher's inbox and then with that fetcher, which returns it to the first
/// step with <see cref="TakeBack"/>.</item>
/// </list>
/// <para>So no partition is in both <c>_waiting</c> and <c>_given</c>, each partition in an inbox is in <c>_given</c>,
/// and a fetcher has an inbox for exactly as long as it runs. The lock guards all three collections.</para>
/// </remarks>
internal sealed class MirrorLink(
    MirrorDefinition mirror, CopyWriter writer, FetchBudget budget, MirrorServices services) : IFetcherOwner
{
    private const int SweepMs = 5000;
    private const int SweepsPerBroker = 6;
    private const int MinPauseMs = 20;
    private const int FailuresPerBroker = 3;

    // The health prefers one of the three findings below, which the status of the topic gives for the same cause.
    public static readonly ConditionKind Failing = new(
        "mirror-failing", "A mirror cannot copy a partition", "'kraftsharp mirror status NAME' shows each topic.")
    {
        ExplainedBy = [HealthCodes.MirrorStopped, HealthCodes.MirrorUnreachable, HealthCodes.MirrorBehind],
    };

    private readonly Lock _lock = new();
    private readonly Alarm _alarm = new(services.Time);
    private readonly HoldWatch _holds = new(new CopyOwner(mirror.Name), services);
    private readonly List<MirroredPartition> _waiting = [];
    private readonly Dictionary<MirroredPartition, SourceFetcher> _given = [];
    private readonly Dictionary<SourceFetcher, List<MirroredPartition>> _inboxes = [];
    private long _nextSweepMs = services.NowMs + SweepMs;
    private int _sweeps;
    private bool _isClosed;

    public Uuid MirrorId => mirror.Id;

    public int MaxFetchBytes => budget.Share;

    /// <summary>Returns false if the link has ended.</summary>
    public bool TryAdd(MirroredPartition partition)
    {
        lock (_lock)
        {
            if (!_isClosed)
            {
                _waiting.Add(partition);
                _alarm.Ring();
            }

            return !_isClosed;
        }
    }

    public void Remove(MirroredPartition partition)
    {
        lock (_lock)
        {
            partition.IsEnded = true;
            _given.GetValueOrDefault(partition)?.Review();
        }
    }

    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
        }

        Disconnect();
        _alarm.Ring();
    }

    public List<MirroredPartition>? TakeNew(SourceFetcher fetcher, bool isIdle)
    {
        lock (_lock)
        {
            List<MirroredPartition> added = [.. _inboxes[fetcher]];
            _inboxes[fetcher].Clear();
            return _isClosed || (isIdle && added.Count == 0) ? null : added;
        }
    }

    public void TakeBack(MirroredPartition partition)
    {
        lock (_lock)
        {
            _given.Remove(partition);
            _waiting.Add(partition);
            _alarm.Ring();
        }
    }

    public async Task RunAsync()
    {
        await _alarm.WaitAsync(0); // leaves the strand of the first partition
        SourceCluster? source = null;
        MirrorDefinition used = mirror;
        while (TakeDue() is { } due)
        {
            if (services.Image.Mirrors.Definitions.GetValueOrDefault(mirror.Name) is { } altered
                && altered.Id == used.Id && altered != used)
            {
                Disconnect();
                source?.Dispose();
                (used, source) = (altered, null);
            }

            due.ForEach(Report);
            try
            {
                source ??= await services.OpenSourceAsync(used);
                await StepAsync(source, due);
            }
            catch (Exception error)
            {
                due.ForEach(partition => partition.Fail(Failure(error), services.NowMs));
            }

            await _alarm.WaitAsync(PutBack(due));
        }

        source?.Dispose();
    }

    /// <summary>Ends the fetchers, which then give their partitions back.</summary>
    private void Disconnect()
    {
        List<SourceFetcher> fetchers;
        lock (_lock)
        {
            fetchers = [.. _inboxes.Keys];
        }

        fetchers.ForEach(static fetcher => fetcher.Channel.Dispose());
    }

    private bool IsFollowing(MirroredPartition partition) =>
        services.Image.Mirrors.Closed(partition.Topic.TopicId) is { IsFollowing: true };

    /// <summary>An odd response of a source must not end the node, so even a bug only delays its mirror.</summary>
    private static SourceError Failure(Exception error) =>
        new(error.Message) { Bug = error is MirrorException ? null : error };

    /// <summary>Reports a partition's error. A series is the failures between two successes, and the condition ends
    /// with its series, even if the partition has failed again since.</summary>
    private void Report(MirroredPartition partition)
    {
        if (partition is { Error: { } error, Series: var series })
        {
            string text = $"Mirror {mirror.Name} cannot copy {partition.Name}. {error.Message}";
            services.Conditions.Raise(Failing, $"{partition.Name}", new(text)
            {
                PatienceMs = error.NeedsOperator || error.Bug is not null ? 0 : null,
                Error = error.Bug,
                IsGone = () => partition.IsEnded || partition.Series != series || !IsFollowing(partition),
            });
        }
    }

    /// <summary>Returns the partitions to route now, or null when the link has ended.</summary>
    private List<MirroredPartition>? TakeDue()
    {
        long nowMs = services.NowMs;
        lock (_lock)
        {
            _waiting.RemoveAll(partition => partition.IsEnded || !IsFollowing(partition));
            _isClosed |= _waiting.Count == 0 && _inboxes.Count == 0;
            List<MirroredPartition> due = _waiting.FindAll(partition => partition.RetryAtMs <= nowMs);
            _waiting.RemoveAll(partition => partition.RetryAtMs <= nowMs);
            return _isClosed ? null : due;
        }
    }

    /// <summary>Returns the time until the next step.</summary>
    private long PutBack(List<MirroredPartition> unrouted)
    {
        long nowMs = services.NowMs;
        lock (_lock)
        {
            _waiting.AddRange(unrouted);
            long nextMs = _waiting.Aggregate(_nextSweepMs, static (min, one) => Math.Min(min, one.RetryAtMs));
            return Math.Max(nextMs, nowMs + MinPauseMs) - nowMs;
        }
    }

    /// <summary>Removes from <paramref name="due"/> the partitions that it gives to a fetcher.</summary>
    private async Task StepAsync(SourceCluster source, List<MirroredPartition> due)
    {
        List<MirroredPartition> given = services.NowMs >= _nextSweepMs ? StartSweep() : [];
        string[] topics = [.. due.Concat(given).Select(static partition => partition.Name.Topic).Distinct()];
        if (due.Exists(static one => one.Failures % FailuresPerBroker == FailuresPerBroker - 1)
            || (given.Count > 0 && ++_sweeps % SweepsPerBroker == 0))
        {
            source.Rotate();
        }

        if (topics.Length == 0)
        {
            return;
        }

        if (await source.DescribeAsync(topics) is { } metadata)
        {
            Review(given, metadata);
            due.RemoveAll(partition => TryRoute(source, partition, metadata));
        }
        else
        {
            due.ForEach(partition => partition.Fail(source.Error, services.NowMs));
        }

        foreach (MirroredPartition stopped in due.Where(static one => one.StopReason is not null).Where(IsFollowing))
        {
            await services.Store.StopAsync(mirror.Name, stopped.Topic.TopicId, stopped.StopReason!);
            MirrorLogMessages.Stopped(services.Logger, mirror.Name, stopped.Name.Topic, stopped.StopReason!);
        }

        foreach (MirroredPartition undecided in due.Where(static one => one.LacksMarker))
        {
            await AbortAsync(undecided);
        }

        await _holds.CheckAsync();
    }

    /// <summary>Aborts the open transactions of a stopped partition, so that read_committed consumers can read it to
    /// its end. It retries, because the partition may learn of the stop a moment later. If the node is killed first, a
    /// failover writes the markers.</summary>
    private async Task AbortAsync(MirroredPartition partition)
    {
        Backoff backoff = new(services.Time, 1, 200) { TimeoutMs = SweepMs };
        bool isOpen;
        do
        {
            isOpen = await writer.InspectAsync(partition.Partition, aborts: true) is { Open: [_, ..] };
        }
        while (isOpen && await backoff.WaitAsync());
    }

    private List<MirroredPartition> StartSweep()
    {
        _nextSweepMs = services.NowMs + SweepMs;
        lock (_lock)
        {
            return [.. _given.Keys];
        }
    }

    /// <summary>Takes partitions back from a broker that leads them no more, and may not know it.</summary>
    private void Review(List<MirroredPartition> given, SourceMetadata metadata)
    {
        HashSet<SourceFetcher> silent = [];
        lock (_lock)
        {
            foreach (MirroredPartition partition in given)
            {
                bool hasMoved = metadata.Partition(partition.Name) is not { } found
                    || found.LeaderEpoch > partition.SourceEpoch
                    || metadata.Topic(partition.Name.Topic).TopicId != partition.FetchId;
                if ((hasMoved || !IsFollowing(partition)) && _given.GetValueOrDefault(partition) is { } fetcher)
                {
                    partition.IsOutdated = true;
                    fetcher.Review();
                    if (hasMoved && fetcher.IsSilent)
                    {
                        silent.Add(fetcher);
                    }
                }
            }
        }

        foreach (SourceFetcher fetcher in silent)
        {
            fetcher.Channel.Dispose();
        }
    }

    private bool TryRoute(SourceCluster source, MirroredPartition partition, SourceMetadata metadata)
    {
        long nowMs = services.NowMs;
        partition.Topic = services.Image.Mirrors.Closed(partition.Topic.TopicId) ?? partition.Topic;
        partition.SourceEpoch = Math.Max(partition.SourceEpoch, partition.Stored?.SourceEpoch ?? -1);
        SourceError? error =
            partition.StopReason is { } reason ? new(reason) : SourceChecks.CheckMetadata(partition, metadata, nowMs);
        if (error is not null)
        {
            partition.Fail(error, nowMs);
            return false;
        }

        int epoch = metadata.Partition(partition.Name)!.LeaderEpoch;
        partition.SourceEpoch = epoch < 0 ? -1 : Math.Max(epoch, partition.SourceEpoch);
        partition.IsOutdated = false;
        partition.Learn(metadata.Topic(partition.Name.Topic));
        PeerEndpoint leader = metadata.LeaderOf(partition.Name)!.Value;
        SourceFetcher? created = null;
        lock (_lock)
        {
            if (_inboxes.Keys.FirstOrDefault(one => one.Channel.Target == leader) is not { } fetcher)
            {
                fetcher = created = new(source.Open(leader), this, new(mirror.Name, writer, services), services);
                _inboxes[fetcher] = [];
            }

            _inboxes[fetcher].Add(partition);
            _given.Add(partition, fetcher);
        }

        if (created is not null)
        {
            _ = RunAsync(created);
        }

        return true;
    }

    private async Task RunAsync(SourceFetcher fetcher)
    {
        budget.Join();
        SourceError? error;
        try
        {
            error = await fetcher.RunAsync();
        }
        catch (Exception failure)
        {
            error = Failure(failure);
        }

        budget.Leave();
        fetcher.Channel.Dispose();
        fetcher.ReturnAll(error);
        lock (_lock)
        {
            _inboxes.Remove(fetcher, out List<MirroredPartition>? unread);
            foreach (MirroredPartition partition in unread!)
            {
                if (error is not null)
                {
                    partition.Fail(error, services.NowMs);
                }

                TakeBack(partition);
            }
        }

        _alarm.Ring();
    }
}
