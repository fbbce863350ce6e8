using KRaftSharp.Broker.Integrity;
using KRaftSharp.Broker.Integrity.Comparing;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Directories;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata.Loading;

namespace KRaftSharp.Broker.Node;

/// <summary>Runs the broker's scans for corruption, in the background (<see cref="BackgroundScan"/>) and on request
/// (<see cref="RequestedScans"/>), and serves the comparisons of replicas (<see cref="DigestServer"/>).</summary>
internal sealed class ScanPart : IBrokerPart
{
    // One step of a comparison reads for a quarter of a second, and can queue behind the steps of other comparisons.
    private static readonly TimeSpan CompareTimeout = TimeSpan.FromSeconds(10);

    private readonly DigestServer _digests;
    private readonly ScanLedger _ledger;
    private readonly RequestedScans _requested;
    private readonly BackgroundScan? _background;
    private readonly Action<Exception> _onFatalError;
    private readonly Task _unfenced;
    private Task _loop = Task.CompletedTask;

    /// <param name="unfenced">Completes when the broker is unfenced, and so serves a replica for each of its logs. The
    /// background scan starts only then.</param>
    public ScanPart(NodeCore core, LogManager logs, ReplicaManager replicas, Task unfenced)
    {
        _unfenced = unfenced;
        NodeEnvironment environment = core.Environment;
        ScanServices services = new(
            logs, name => replicas.Get(name) is { } found ? new CleanerTarget(found.Log, found.PostFlushing) : null,
            environment.Storage, environment.Time, core.Logger, environment.OtherThread)
        {
            Audit = (name, isScrubbing, report) =>
                replicas.Get(name) is { View: { IsLeader: true, Replicas.Count: > 1 } } led
                && led.Log.LogEndOffset > led.Log.LocalStartOffset
                    ? new ReplicaAudit(Digests!, led, isScrubbing, report)
                    : null,
        };
        _onFatalError = environment.OnFatalError;
        _ledger = new ScanLedger(services);
        _digests = new DigestServer(replicas, environment.OtherThread, _ledger.Add, _ledger.AddBytes);
        Digests = new DigestClient(
            core.Config.NodeId, _digests, new BrokerRequests(core.Peers, "compare", CompareTimeout), environment.Time);
        _requested = new RequestedScans(services, _ledger);
        _background = core.Config.GetLong(OwnConfigs.ScanInterval) is > 0 and long intervalMs
            ? new BackgroundScan(services, _ledger, intervalMs, core.Config.GetLong(OwnConfigs.ScanRate))
            : null;
        core.OwnHandlers.Serve(ListenerKind.Broker, OwnMessages.Verify, (step, _) => _requested.RespondAsync(step));
        core.OwnHandlers.Serve(ListenerKind.Broker, OwnMessages.Compare, (step, _) => _digests.RespondAsync(step));
    }

    public DigestClient Digests { get; }

    public ScanStatus Status => _ledger.Status;

    public void Start(MetadataLoader loader) => _ = RunAsync();

    /// <summary>Completes when no scan uses the disk any more.</summary>
    public Task StopAsync()
    {
        _background?.Dispose();
        _digests.Dispose();
        return Task.WhenAll(_loop, _requested.StopAsync());
    }

    private async Task RunAsync()
    {
        await _unfenced;
        try
        {
            await (_loop = _background?.RunAsync() ?? _loop);
        }
        catch (Exception error)
        {
            _onFatalError(error);
        }
    }
}
