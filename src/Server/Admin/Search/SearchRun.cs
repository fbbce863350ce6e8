using KRaftSharp.Operations.Search;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Search.Scanning;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Search;

/// <summary>One search, on the node that received it: sends rounds to the leaders and streams the hits.</summary>
/// <remarks>A search scans the records of a topic on the brokers, so that only the matching ones (the hits) travel to
/// the user. It works in rounds. In each round, this node sends a leader the remaining offset range of its partitions.
/// The leader scans for a short time, and returns its hits and the ranges that still remain. <c>HitMerge</c> keeps the
/// state between rounds, and <c>LeaderScans</c> runs one round.</remarks>
internal sealed class SearchRun(
    AdminServices services, LeaderScans leaders, AdminCall call, SearchQuery query, SearchOutput output)
{
    public const int MaxRoundMs = 200;
    public const int MaxRangesPerCall = 1000;

    // The hits of a round may use at most this fraction of a caller's memory budget. The caller's 16 searches can then
    // hold their hits together, and leave room for one large hit.
    private const int RoundsPerLease = 32;
    private const int SmallRoundBytes = 64 * 1024;

    // Longer than the default broker session, after which the partitions of a dead broker get new leaders.
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(150);

    private readonly MemoryLease _memory = call.Budget.Memory;
    private readonly long _otherBytes = call.Budget.Memory.Bytes;
    private readonly long _startedAt = services.Time.GetTimestamp();
    private readonly SortedDictionary<int, (long Since, string Cause)> _failing = [];
    private readonly SortedDictionary<int, string> _failed = [];
    private readonly SortedDictionary<int, string> _skipped = [];
    private readonly SortedSet<int> _fetchedFrom = [];

    private readonly SearchWarnings _warnings =
        new(query.Scan.Filter, query.HasRange, isContinued: (query.After ?? query.Before) is not null)
        {
            IsRaw = query.IsRaw,
            IsOtherTopic = name => name != query.Topic.Name && services.Image.Topics.ByName.ContainsKey(name)
                && call.Caller.Allows(AclOperation.Read, AclResourceType.Topic, name),
        };

    private readonly OpenTransactions _transactions = new(services.Time, query.Follows);

    private TopicImage _topic = query.Topic;
    private long?[]? _after = query.After;
    private long _reportedAt;
    private long _scannedBytes;
    private long _scannedRecords;
    private bool _isStopped;

    /// <summary>The number of topics that the request searches after this one.</summary>
    public int TopicsLeft { get; init; }

    public async Task RunAsync()
    {
        HitMerge merge = await RunPassAsync(query.Limit);
        while (query.Follows && merge.HitsLeft > 0 && !_isStopped)
        {
            _after = CursorOf(merge, isNewer: true);
            await Task.Delay(Interval, services.Time, call.Aborted);
            merge = await RunPassAsync(merge.HitsLeft);
        }

        Report("end", merge);
        await output.FlushAsync();
    }

    /// <summary>Scans up to the present ends of the partitions.</summary>
    private async Task<HitMerge> RunPassAsync(long limit)
    {
        await query.LoadSchemasAsync(services);
        long start = query.StartsAtEnd ? long.MaxValue : 0;
        HitMerge merge = new(
            [
                .. (query.Partitions?.Distinct() ?? _topic.Partitions.Keys).Select(partition => (
                    partition,
                    Math.Max(OffsetIn(_after, partition) ?? start, query.FromOffset ?? 0),
                    Math.Min(OffsetIn(query.Before, partition) ?? long.MaxValue, query.ToOffset ?? long.MaxValue))),
            ],
            query.Scan.IsBackward, limit);
        for (int roundMs = MaxRoundMs / 8; merge is { HitsLeft: > 0, HasMore: true };)
        {
            bool hasFailed = await RunRoundAsync(merge, roundMs);
            roundMs = Math.Min(2 * roundMs, MaxRoundMs);
            _memory.TryResize(_otherBytes + merge.HeldBytes);
            await output.WriteAsync(merge.Take().Where(_ => !query.OnlyCounts));
            _memory.TryResize(_otherBytes + merge.HeldBytes);

            if (services.Time.GetElapsedTime(_reportedAt) >= Interval)
            {
                Report("progress", merge);
            }

            await output.FlushAsync();
            await Task.Delay(hasFailed ? Interval : TimeSpan.Zero, services.Time, call.Aborted);
        }

        return merge;
    }

    /// <summary>Plans a round whose hits fit into the budget. A smaller one needs more calls.</summary>
    private async Task<ScanRange[]> PlanAsync(HitMerge merge)
    {
        int roundBytes = (int)Math.Min(HitMerge.MaxRoundBytes, services.Budget.MaxLeaseBytes / RoundsPerLease);
        ScanRange[] ranges = merge.Plan(roundBytes);
        if (_memory.TryResize(MemoryFor(ranges)))
        {
            return ranges;
        }

        ranges = merge.Plan(SmallRoundBytes);
        try
        {
            return await call.Budget.RetryAsync(() =>
            {
                _memory.Resize(MemoryFor(ranges));
                return Task.FromResult(ranges);
            });
        }
        catch (BudgetException error)
        {
            services.Budget.CountRejection(error.Limit);
            Array.ForEach(ranges, range => Fail(merge, range.Partition, error.Message));
            return [];
        }

        long MemoryFor(ScanRange[] plan) => _otherBytes + merge.HeldBytes + plan.Sum(range =>
            _topic.Partitions[range.Partition].Leader == services.Node.Config.NodeId
                ? range.MaxBytes
                : ScanRange.CopiesOfRemoteHits * (long)range.MaxBytes);
    }

    /// <returns>True if every scan failed.</returns>
    private async Task<bool> RunRoundAsync(HitMerge merge, int roundMs)
    {
        bool isLoggedIn = await services.Guard.IsLoggedInAsync(call);
        string? stop = services.Image.Topics.TryGet(_topic.Id, out TopicImage? topic) switch
        {
            false => "The topic was deleted",
            true when !isLoggedIn => "The session has ended",
            true when !call.Caller.Allows(AclOperation.Read, AclResourceType.Topic, _topic.Name) => "READ was revoked",
            true => null,
        };
        (_topic, _isStopped) = (topic ?? _topic, stop is not null);
        query.SetSeen(_warnings.Seen);
        List<(int Leader, Task<ScanResult[]> Results)> calls = [];
        foreach (var group in (await PlanAsync(merge)).GroupBy(range => _topic.Partitions[range.Partition].Leader))
        {
            if (_isStopped || group.Key < 0)
            {
                group.ToList().ForEach(range => Fail(merge, range.Partition, stop ?? "The partition has no leader"));
                continue;
            }

            calls.AddRange(group.Chunk(MaxRangesPerCall).Select(ranges =>
                (group.Key, leaders.RunAsync(group.Key, query, ranges, roundMs, call.Aborted))));
        }

        ScanResult[][] results = await Task.WhenAll(calls.Select(one => one.Results));
        _fetchedFrom.UnionWith(calls.Where((one, i) => results[i][0].Error is null && leaders.IsFetched(one.Leader))
            .Select(one => one.Leader));
        List<ScanResult> all = [.. results.SelectMany(part => part)];
        all.ForEach(result => Add(merge, result));
        return all.Count > 0 && all.TrueForAll(result => result.Error is not null);
    }

    private void Add(HitMerge merge, ScanResult result)
    {
        if (result.Error is not null)
        {
            long since =
                _failing.TryGetValue(result.Partition, out var last) ? last.Since : services.Time.GetTimestamp();
            _failing[result.Partition] = (since, result.Error);
            if (services.Time.GetElapsedTime(since) >= LeaderTimeout)
            {
                Fail(merge, result.Partition, result.Error);
            }

            return;
        }

        merge.Add(result);
        _warnings.Add(result, query.WithoutRegistry);
        _transactions.Add(result);
        _failing.Remove(result.Partition);
        _failed.Remove(result.Partition);
        _scannedBytes += result.ScannedBytes;
        _scannedRecords += result.ScannedRecords;
        if (result.Skipped is not null)
        {
            _skipped.TryAdd(result.Partition, result.Skipped);
        }
    }

    private void Fail(HitMerge merge, int partition, string reason)
    {
        merge.Abandon(partition);
        _failed[partition] = reason;
    }

    private void Report(string type, HitMerge merge)
    {
        _reportedAt = services.Time.GetTimestamp();
        TimeSpan elapsed = services.Time.GetElapsedTime(_startedAt);
        int[] waiting = [.. _failing.Keys.Except(_failed.Keys)];
        bool isScanning = merge is { HitsLeft: > 0, HasMore: true };
        bool isComplete = !merge.HasMore && !query.Follows && _failed.Count + _skipped.Count == 0;
        bool endsEmpty = type == "end" && merge.HitsLeft == query.Limit;
        string? compared = endsEmpty ? SearchSummary.Compared(query.Scan.Filter, query.IgnoresCase) : null;
        output.Write(new SearchProgress(
            type, query.Limit - merge.HitsLeft, _scannedRecords, _scannedBytes, _scannedBytes + merge.RemainingBytes,
            (long)(_scannedBytes / Math.Max(elapsed.TotalSeconds, 0.001)), (long)elapsed.TotalMilliseconds,
            Format(CursorOf(merge, isNewer: false)), Format(CursorOf(merge, isNewer: true)), merge.HasMore,
            waiting, [.. _fetchedFrom],
            [.. _failed.Concat(_skipped).Select(error => new SearchError(error.Key, error.Value))],
            waiting.Select(partition => _failing[partition].Cause).FirstOrDefault(),
            [.. query.Warnings, .. _transactions.Describe(), .. _warnings.Describe(isComplete, isScanning)],
            _transactions.Unread)
        {
            Topic = _topic.Name,
            TopicId = _topic.Id.ToString(),
            TopicsLeft = TopicsLeft,
            Compared = compared,
            Summary = endsEmpty ? SearchSummary.Of([_topic.Name], _scannedRecords, compared) : null,
        });

        static string Format(long?[] cursor) => string.Join('.', cursor.Select(one => one is null ? "-" : $"{one}"));
    }

    private long?[] CursorOf(HitMerge merge, bool isNewer) =>
    [
        .. _topic.Partitions.Keys.Select(partition => merge.Covered(partition) switch
        {
            var (start, end) => isNewer ? end : start,
            null => OffsetIn(isNewer ? _after ?? query.Before : query.Before ?? _after, partition),
        }),
    ];

    /// <summary>Reads a cursor. A partition that was added later lies entirely after it.</summary>
    private static long? OffsetIn(long?[]? cursor, int partition) =>
        partition >= cursor?.Length ? 0 : cursor?[partition];
}
