using System.Globalization;
using System.Text;
using KRaftSharp.Chaos.Cluster;
using KRaftSharp.Chaos.Faults;
using KRaftSharp.Chaos.Load;
using KRaftSharp.Chaos.Report;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.History;

namespace KRaftSharp.Chaos;

/// <summary>One chaos run: client load under faults, recovery, a final read, and the history check.</summary>
internal sealed class ChaosRun(ChaosOptions options)
{
    private const string Topic = "chaos";
    private const string OwnGroup = "chaos-own";
    private const string LibrdkafkaGroup = "chaos-librdkafka";
    private const int MaxShown = 20;
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(60);
    private readonly OperationHistory _history = new();
    private readonly LoadStats _stats = new();
    private readonly List<string> _story = [];
    private int _lostCount;
    private OpenTransactions? _transactions;

    /// <summary>Three replicas of each must divide evenly among the brokers.</summary>
    private int Partitions => options.IsBalancing ? 24 : 6;

    /// <returns>0 on success, 1 when a guarantee was violated.</returns>
    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        Directory.CreateDirectory(options.Report);
        await using ChaosCluster cluster = new(options);
        Say($"seed {options.Seed}; {cluster.Place.Description}");
        await cluster.StartAsync(cancellation);
        await using (KafkaAdmin admin = KafkaAdmin.Create(new AdminOptions { BootstrapServers = cluster.Bootstrap }))
        {
            await admin.Topics.CreateAsync(
                new NewTopic(Topic) { Partitions = Partitions, ReplicationFactor = 3 },
                cancellation: cancellation);
        }

        DamageRounds damage = new(
            cluster, options, [.. Enumerable.Range(0, Partitions).Select(i => $"{Topic}-{i}")],
            what => Say(cluster, what));
        await (options.DamagesFiles ? damage.PrepareAsync(cancellation) : Task.CompletedTask);
        ChaosInjector disturber = new(cluster, options, damage, what => Say(cluster, what));
        Disruptions disruptions = new(() => cluster.NowMs);
        _stats.Written = disruptions.OnAcknowledged;
        Sampler sampler = new(cluster, Topic, _stats, disruptions);
        using CancellationTokenSource noMoreSends = new();
        using CancellationTokenSource noMoreReads = new();
        Task sampling = sampler.RunAsync(noMoreReads.Token);
        _transactions = options.IsBalancing ? null : new(cluster.Bootstrap, _history, options.NewRandom());
        Task[] producers = Producers(cluster.Bootstrap, noMoreSends.Token);
        Task[] consumers = Consumers(cluster.Bootstrap, noMoreReads.Token);
        await Task.Delay(WarmUp, cancellation);
        await DisturbAsync(cluster, disturber, cancellation);
        await Task.Delay(WarmUp, cancellation);
        await noMoreSends.CancelAsync();
        await Task.WhenAll(producers);
        _transactions?.ReadFinal();
        await CatchUpAsync(cancellation);
        await noMoreReads.CancelAsync();
        await Task.WhenAll([sampling, .. consumers]);
        if (options.PlantsLoss)
        {
            Say($"planted: {await cluster.LoseEndAsync($"{Topic}-0", cancellation)}");
        }

        long records = await FinalReader.ReadAsync(cluster.Bootstrap, Topic, Partitions, _history);
        await FinalReader.TakeCommittedAsync(cluster.Bootstrap, OwnGroup, Topic, Partitions, _history);
        List<string> broken = [.. await JudgeAsync(cluster, cancellation), .. damage.FalseAlarms()];
        string summary = Summary(cluster, disturber, damage, disruptions, records, broken);
        File.WriteAllText(Path.Combine(options.Report, "summary.txt"), summary);
        File.WriteAllLines(Path.Combine(options.Report, "violations.txt"), broken);
        File.WriteAllText(
            Path.Combine(options.Report, "timeline.svg"),
            new Timeline(sampler.Samples, disturber.Struck, cluster.Nodes.Count, cluster.NowMs).Draw(
                $"{(options.IsRolling ? "rolling restart" : "chaos")}, seed {options.Seed}: "
                + $"{disturber.Struck.Count} faults, {_stats.Acknowledged} records, {broken.Count} violations"));
        Console.WriteLine(summary);
        return broken.Count == 0 ? 0 : 1;
    }

    private async Task DisturbAsync(ChaosCluster cluster, ChaosInjector disturber, CancellationToken cancellation)
    {
        if (options.IsBalancing)
        {
            await new Growth(cluster, options, what => Say(cluster, what)).RunAsync(cancellation);
            return;
        }

        TimeSpan time = TimeSpan.FromMinutes(options.Minutes);
        await (options.IsRolling ? disturber.RollAsync(time, cancellation) : disturber.RunAsync(time, cancellation));
        await cluster.WaitUntilHealthyAsync(cancellation);
    }

    private Task[] Producers(string bootstrap, CancellationToken stop) =>
    [
        _transactions?.RunAsync(stop) ?? Task.CompletedTask,
        .. Enumerable.Range(1, 2).Select(i => Task.Run(
            () => new OwnProducer($"own{i}", bootstrap, Topic, Partitions, _history, _stats)
                .RunAsync(options.Rate, stop), CancellationToken.None)),
        Task.Run(
            () => new LibrdkafkaProducer("librdkafka1", bootstrap, Topic, Partitions, _history, _stats)
                .RunAsync(options.Rate, stop), CancellationToken.None),
    ];

    private Task[] Consumers(string bootstrap, CancellationToken stop) =>
    [
        .. Enumerable.Range(1, 2).Select(i => Task.Run(
            () => new OwnConsumer(
                $"own-member{i}", OwnGroup, GroupProtocol.Consumer, bootstrap, Topic,
                _history, _stats).RunAsync(stop), CancellationToken.None)),
        Task.Factory.StartNew(
            () => new LibrdkafkaConsumer("librdkafka-member", LibrdkafkaGroup, bootstrap, Topic, _history, _stats)
                .Run(stop), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default),
    ];

    /// <summary>Waits until both groups have consumed all records, or until the timeout.</summary>
    private async Task CatchUpAsync(CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(CatchUpLimit);
        while (_stats.Read < 2 * _stats.Acknowledged && !limit.IsCancellationRequested)
        {
            await Task.Delay(200, CancellationToken.None);
        }
    }

    private async Task<List<string>> JudgeAsync(ChaosCluster cluster, CancellationToken cancellation)
    {
        Anomaly[] anomalies = [.. HistoryChecker.Check(_history)];
        _lostCount = anomalies.Count(anomaly => anomaly.Kind == AnomalyKind.LostWrite);
        List<string> broken = [.. anomalies.Select(anomaly => anomaly.ToString()!)];
        broken.AddRange(cluster.Errors);
        if (_stats.Read < 2 * _stats.Acknowledged)
        {
            broken.Add($"the groups were given {_stats.Read} records, at least {2 * _stats.Acknowledged} are there");
        }

        broken.AddRange(_transactions?.Violations ?? []);
        IEnumerable<string> unexcused = options.IsRolling ? _stats.Errors : _stats.FailedSends;
        broken.AddRange(unexcused.Select(error => "a client saw an error: " + error));
        broken.AddRange(await cluster.BrokenInvariantsAsync(cancellation));
        return broken;
    }

    private string Summary(
        ChaosCluster cluster, ChaosInjector disturber, DamageRounds damage, Disruptions disruptions, long records,
        List<string> broken)
    {
        StringBuilder text = new();
        text.AppendLine(CultureInfo.InvariantCulture, $"seed {options.Seed}, {cluster.NowMs / 1000.0:F0} s");
        text.AppendLine($"nodes in: {cluster.Place.Description}");
        text.AppendLine("faults struck:");
        foreach (FaultKind kind in options.IsRolling ? [FaultKind.Restart] : Enum.GetValues<FaultKind>())
        {
            int count = disturber.Struck.Count(fault => fault.Kind == kind);
            string note = disturber.UnsupportedReason(kind) is { } reason ? $"not run: {reason}" : $"{count}";
            text.AppendLine(CultureInfo.InvariantCulture, $"  {kind,-18} {note}");
        }

        int unknown = _history.Sent.Count(sent => sent.Result == History.ObservedResult.Unknown);
        text.AppendLine(CultureInfo.InvariantCulture,
            $"sent {_history.Sent.Count}, acknowledged {_stats.Acknowledged}, without an answer {unknown}; "
            + $"{records} records are there, {_stats.Read} were given to two groups");
        text.AppendLine(CultureInfo.InvariantCulture, $"acknowledged records that are lost: {_lostCount}");
        text.AppendLine(_transactions?.Summary ?? "transactions: not run");
        damage.Describe(text);
        disruptions.Describe(text, disturber.Struck);
        text.AppendLine(CultureInfo.InvariantCulture, $"errors that clients saw: {_stats.Errors.Count}");
        foreach (string error in _stats.Errors.Take(MaxShown))
        {
            text.AppendLine("  " + error);
        }

        text.AppendLine(CultureInfo.InvariantCulture, $"violations: {broken.Count}");
        foreach (string one in broken.Take(MaxShown))
        {
            text.AppendLine("  " + one);
        }

        return text.ToString();
    }

    private void Say(ChaosCluster cluster, string what) => Say($"{cluster.NowMs / 1000.0,7:F1} s  {what}");

    private void Say(string what)
    {
        _story.Add(what);
        Console.WriteLine(what);
        File.WriteAllLines(Path.Combine(options.Report, "story.txt"), _story);
    }
}
