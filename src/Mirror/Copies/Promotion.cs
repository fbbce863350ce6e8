using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.Copies;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Copies;

/// <summary>The planned switch to the target cluster: opens a mirror's topics to producers, all or none, when they have
/// everything that the source has.</summary>
/// <remarks>
/// <para>To compare and then open would not be enough. If both logs end at offset 100, and a late producer of the
/// source then begins a transaction, the leader could copy offset 100 just before the topic opens. Nobody would ever
/// end that transaction here.</para>
/// <para>So a promotion waits until the copies have caught up, and then stores a hold, under which the leaders append
/// nothing. It compares the logs once more, and either opens all topics or releases the hold. If its node dies
/// meanwhile, <c>HoldWatch</c> releases the hold. <see cref="Failover"/> is the switch without a source. See
/// docs/internals/mirror.md.</para>
/// </remarks>
/// <param name="sync">Copies new topics and partitions, configs, group offsets and ACLs once.</param>
internal sealed class Promotion(
    MirrorDefinition mirror, Func<string, bool> selects, Func<Task> sync, MirrorServices services,
    LeaderReports leaders)
{
    private const int MaxUpstreamLagMs = 5000;

    private readonly CopyOwner _owner = new(mirror.Name);
    private readonly HashSet<string> _seen = []; // the topics that the controller was asked to open
    private bool _hasSynced;
    private CopyReportData.Report[] _reports = [];

    private long SumOfEnds => _reports.Aggregate(0L, static (sum, one) => sum + one.EndOffset);

    /// <summary>Returns the topics that it has opened.</summary>
    /// <exception cref="MirrorException">No topic was opened.</exception>
    public async Task<IReadOnlyList<string>> RunAsync(int timeoutMs)
    {
        Backoff backoff = new(services.Time, 50, 500) { TimeoutMs = timeoutMs };
        await services.Store.CatchUpAsync(_owner);

        // The source of a finished promotion may be gone.
        if (Closed().Count == 0 && services.TopicsOf(_owner).Exists(one => selects(one.Topic.Name)))
        {
            return [];
        }

        using SourceComparison source = new(await services.OpenSourceAsync(mirror));
        while (await TryAsync(source) is { } obstacle)
        {
            if (!await backoff.WaitAsync())
            {
                string result = _seen.Count == 0 ? "No topic was promoted" : "The result is not known; see the status";
                throw new MirrorException(ErrorCode.RequestTimedOut, $"{result}. {obstacle}");
            }
        }

        await leaders.SpreadAsync(services.Image.Provenance.EndOffset);
        return [.. services.TopicsOf(_owner).Select(static one => one.Topic.Name).Where(_seen.Contains)];
    }

    /// <summary>Waits as a promotion does until the topics have all of the source, and changes nothing.</summary>
    /// <exception cref="MirrorException">A promotion would fail now.</exception>
    public async Task RehearseAsync(int timeoutMs)
    {
        Backoff backoff = new(services.Time, 50, 500) { TimeoutMs = timeoutMs };
        using SourceComparison source = new(await services.OpenSourceAsync(mirror));
        while (await CompareAsync(source, Closed(), metadataOffset: 0) is { } obstacle)
        {
            if (!await backoff.WaitAsync())
            {
                throw new MirrorException(ErrorCode.RequestTimedOut, $"A promotion would fail now. {obstacle}");
            }
        }
    }

    private static MirrorException Stopped(string topic, string? reason) => new(
        ErrorCode.PolicyViolation,
        $"No topic was promoted: topic {topic} is stopped. {reason ?? "Its failover has not finished."}");

    private static string? Check(TopicImage topic, List<CopyReportData.Report> reports)
    {
        if (reports.Find(static report => report.IsStopped) is { } stopped)
        {
            throw Stopped(topic.Name, stopped.Reason);
        }

        return reports.Count < topic.Partitions.Count
            ? $"A partition of topic {topic.Name} has no leader here that responds."
            : reports.Select(report => Check($"{topic.Name}-{report.PartitionIndex}", report))
                .FirstOrDefault(static obstacle => obstacle is not null);
    }

    private static string? Check(string partition, CopyReportData.Report report) => report switch
    {
        { Damage: { } damage } =>
            $"The copy of {partition} is corrupt ({damage}). Keep the source, and promote after the repair; "
            + "'kraftsharp cluster health' shows its state.",
        { SourceEnd: < 0 } => report.Reason ?? $"Partition {partition} has had no response from the source.",
        _ when report.SourceEnd > report.EndOffset =>
            $"Partition {partition} lags by {report.SourceEnd - report.EndOffset} offsets. {report.Reason}".TrimEnd(),
        { Open: [var open, ..] } =>
            $"Partition {partition} has an open transaction of producer {open.ProducerId}, from offset "
            + $"{open.FirstOffset}. End it at the source, or run a failover, which aborts it.",
        { IsReplicated: false } => $"The in-sync replicas of {partition} are too few or behind.",
        _ => null,
    };

    // If the source's topic is itself a mirror's copy, it must have caught up with its own source. Otherwise this
    // cluster would have all of the source, and still lack records.
    private static string? CheckUpstream(TopicCopy topic, IEnumerable<CopyReportData.Report> reports) =>
        topic.Copy.Upstream.Count > 0 && reports.Any(static report => report.LagAgeMs >= MaxUpstreamLagMs)
            ? $"The source's topic {topic.Topic.Name} is itself a copy, and is behind its original. Let its mirror "
                + "catch up, or run a failover there or here."
            : null;

    private List<TopicCopy> Closed() =>
        services.TopicsOf(_owner).FindAll(one => one.Copy.IsClosed && selects(one.Topic.Name));

    /// <summary>Returns the cause for which the topics cannot be opened yet, or null when they are open.</summary>
    private async Task<string?> TryAsync(SourceComparison source)
    {
        if (Closed().Find(static one => !one.Copy.IsFollowing) is ({ } topic, { } copy))
        {
            throw Stopped(topic.Name, copy.Reason);
        }

        try
        {
            if (!_hasSynced)
            {
                await sync();
                _hasSynced = true;
            }

            return Closed().Count == 0
                ? null
                : await CompareAsync(source, Closed(), metadataOffset: 0) ?? await SwitchAsync(source);
        }
        catch (MirrorException error)
            when (error.Error is not (ErrorCode.PolicyViolation or ErrorCode.ResourceNotFound))
        {
            return error.Message;
        }
    }

    private async Task<string?> SwitchAsync(SourceComparison source)
    {
        // The sync limits the copied group offsets to this cluster's log ends. So they are final only if those ends do
        // not move afterwards.
        long sumOfEnds = SumOfEnds;
        await sync();
        List<TopicCopy> chosen = Closed();
        HashSet<Uuid> ids = [.. chosen.Select(static one => one.Topic.Id)];
        MirrorChangeResultData hold = await services.Store.MoveAsync(MirrorChange.Hold, _owner, ids);
        string? obstacle = "The promotion was interrupted.";
        try
        {
            List<TopicCopy> held = Closed().FindAll(one => ids.Contains(one.Topic.Id));
            string? difference = await CompareAsync(source, held, hold.MetadataOffset)
                ?? (SumOfEnds == sumOfEnds ? null : "Records still arrive. Stop the producers of the source.");
            if (difference is null)
            {
                await SwitchEnds.StoreAsync(services, mirror.Name, _reports);
                _seen.UnionWith(held.Select(static one => one.Topic.Name));
                await services.Store.MoveAsync(MirrorChange.Open, _owner, ids, hold.Hold);
            }

            return obstacle = difference;
        }
        finally
        {
            if (obstacle is not null)
            {
                await services.Store.MoveAsync(MirrorChange.Release, _owner, ids, hold.Hold);
            }
        }
    }

    private async Task<string?> CompareAsync(SourceComparison source, List<TopicCopy> topics, long metadataOffset)
    {
        ILookup<Uuid, CopyReportData.Report> reports =
            await leaders.AskAsync(CopyQuery.Inspect, topics.Select(static one => one.Topic), metadataOffset);
        _reports = [.. reports.SelectMany(static same => same)];
        return topics.ConvertAll(one =>
                Check(one.Topic, [.. reports[one.Topic.Id]]) ?? CheckUpstream(one, reports[one.Topic.Id]))
            .Find(static obstacle => obstacle is not null) ?? await source.CompareAsync(topics, reports);
    }
}
