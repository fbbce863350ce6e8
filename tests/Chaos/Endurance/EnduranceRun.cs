using System.Diagnostics;
using KRaftSharp.Chaos.Cluster;
using KRaftSharp.Chaos.Endurance.Clients;
using KRaftSharp.Chaos.Endurance.Judging;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Chaos.Endurance;

/// <summary>The run of scripts/soak.sh endurance. Each round has a calm period with samples, a fault, the recovery and
/// an audit. The first violation ends the run, so that the disks still show its cause.</summary>
internal sealed class EnduranceRun : IAsyncDisposable
{
    private const int SamplesPerRound = 5;
    private const double OpeningShare = 1 / 8.0;
    private const double WarmUpShare = 1 / 4.0;

    /// <summary>The time after which retention holds the logs at their size.</summary>
    private static readonly TimeSpan MinWarmUp = TimeSpan.FromSeconds(150);
    private readonly Findings _findings = new();
    private readonly Stopwatch _clock = new();
    private readonly ChaosOptions _options;
    private readonly ChaosCluster _cluster;
    private readonly ClientServices _services;
    private readonly Workload _workload;
    private readonly Audit _audit;
    private readonly Rota _rota;
    private readonly Gauges _gauges;

    public EnduranceRun(ChaosOptions options)
    {
        Directory.CreateDirectory(options.Report);
        _options = options;
        _cluster = new ChaosCluster(options) { KeepsData = true };
        _services = new ClientServices(
            _cluster.Bootstrap, Path.Combine(options.Certificates, "ca.pem"), options.Report, _findings);
        _workload = new Workload(_services, options);
        _audit = new Audit(_services, _workload);
        _rota = new Rota(_cluster, options.NewRandom(), Say);
        _gauges = new Gauges(_cluster, _rota.Survivor, _services, _workload);
    }

    private bool HasFailed => _findings.All.Count > 0;

    /// <returns>0 on success, 1 after a violation, and 3 if the run was too short to judge drift.</returns>
    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        string version = Shell.Do([.. _options.Tool, "--version"]).Trim();
        Say($"{string.Join(' ', _options.Tool)} {version}, seed {_options.Seed}; the report is in {_options.Report}");
        Shell.Do([.. _options.Tool, "certificates", "node", "--dir", _options.Certificates, "--host", "127.0.0.1"]);
        await _cluster.StartAsync(cancellation);
        try
        {
            await EndureAsync(cancellation);
        }
        catch (Exception error)
        {
            _services.Log.Write("run", error.ToString());
            _findings.Add(cancellation.IsCancellationRequested ? "the run was interrupted" : error.Message);
        }

        _clock.Stop();
        (Measure Measure, Drift? Drift)[] drifts = [.. _gauges.Drifts];
        foreach ((Measure measure, _) in drifts.Where(one => one.Drift is { IsUpward: true }))
        {
            _findings.Add($"upward drift: {measure.Name}");
        }

        IReadOnlyList<string> violations = _findings.All;
        bool isJudged = drifts.All(one => one.Drift is not null);
        string[] summary =
        [
            $"endurance of {version}: {_clock.Elapsed.TotalMinutes:F1} minutes on three nodes with TLS",
            $"faults: {_rota.Summary}",
            .. EnduranceSummary.Records(_workload, _audit, _options),
            $"errors after which a client continued: {_services.ErrorCount}",
            .. EnduranceSummary.Drifts(drifts),
            .. EnduranceSummary.Verdict(violations, isJudged, _options),
        ];
        File.WriteAllLines(Path.Combine(_options.Report, "summary.txt"), summary);
        Console.WriteLine($"\n{string.Join('\n', summary)}");
        _cluster.KeepsData = violations.Count > 0;
        return violations.Count > 0 ? 1 : isJudged ? 0 : 3;
    }

    public async ValueTask DisposeAsync()
    {
        // The nodes end first, so that the disks keep the state of the violation.
        await _cluster.DisposeAsync();
        await _workload.StopAsync();
    }

    private async Task EndureAsync(CancellationToken cancellation)
    {
        await using KafkaAdmin admin =
            KafkaAdmin.Create(AdminOptions.FromProperties(_services.Properties("admin"), _services.Log));
        await _workload.StartAsync(admin, cancellation);
        _clock.Start();
        TimeSpan time = TimeSpan.FromMinutes(_options.Minutes);
        using CancellationTokenSource end = new(time + Cursor.StallLimit);
        if (_options.PlantsLeak)
        {
            _ = PlantedLeak.RunAsync(_rota.Survivor.Address, _services, end.Token);
        }

        while (!HasFailed)
        {
            await SampleAsync(time, cancellation);
            await WaitForReadersAsync(cancellation);
            if (_clock.Elapsed >= time)
            {
                await FinishAsync(admin, cancellation);
                return;
            }

            bool isOpening = _audit.Count == 0 || _clock.Elapsed < time * OpeningShare;
            Func<CancellationToken, Task> strike = isOpening ? _rota.StrikeOpeningAsync : _rota.StrikeMiddleAsync;
            await strike(cancellation);
            await RecoverAsync(admin, cancellation);
        }
    }

    private async Task SampleAsync(TimeSpan time, CancellationToken cancellation)
    {
        for (int sample = 0; sample < SamplesPerRound; sample++)
        {
            TimeSpan now = _clock.Elapsed;
            await _gauges.SampleAsync(now, isJudged: now >= MinWarmUp && now >= time * WarmUpShare, cancellation);
        }
    }

    /// <summary>A member that closes during an outage cannot leave its group, and keeps its partitions until its
    /// session ends. Each move of the coordinator starts that session again, so the next fault has to wait.</summary>
    private async Task WaitForReadersAsync(CancellationToken cancellation)
    {
        Cursor[] cursors = [.. _workload.Ledgers.SelectMany(ledger => ledger.Cursors)];
        TimeSpan from = _clock.Elapsed;
        while (!HasFailed && !cursors.All(cursor => cursor.HasAdvancedSince(from)))
        {
            await Task.Delay(200, cancellation);
            Array.ForEach(cursors, cursor => cursor.Watch(_clock.Elapsed));
        }
    }

    private async Task RecoverAsync(KafkaAdmin admin, CancellationToken cancellation)
    {
        await _cluster.WaitUntilHealthyAsync(cancellation);
        foreach (string error in _cluster.Errors.Concat(_cluster.Nodes.SelectMany(node => node.UnaskedExits)))
        {
            _findings.Add(error);
        }

        // Otherwise the surviving node would soon lead everything, and the faults would hit only followers.
        await admin.Partitions.ElectLeadersAsync(ElectionType.Preferred, cancellation: cancellation);
        await _audit.RunAsync(cancellation);
    }

    private async Task FinishAsync(KafkaAdmin admin, CancellationToken cancellation)
    {
        await _rota.StrikeLastAsync(cancellation);
        await RecoverAsync(admin, cancellation);
        Say("waiting for the readers, and comparing the replicas");
        await _workload.DrainAsync(cancellation);
        await _audit.RunAsync(cancellation);
        await _workload.StopAsync();
        foreach (string invariant in await _cluster.BrokenInvariantsAsync(cancellation))
        {
            _findings.Add(invariant);
        }

        string config = Path.Combine(_options.Report, "client.properties");
        File.WriteAllLines(config, _services.Properties("verify").Select(one => $"{one.Key}={one.Value}"));
        Shell.Do([.. _options.Tool, "partitions", "verify", "--command-config", config]);
    }

    private void Say(string what)
    {
        string line = $"{DateTime.UtcNow:HH:mm:ss} {_clock.Elapsed.TotalMinutes,6:F1} min  {what}";
        Console.WriteLine(line);
        File.AppendAllLines(Path.Combine(_options.Report, "story.txt"), [line]);
    }
}
