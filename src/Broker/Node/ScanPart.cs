using KRaftSharp.Broker.Integrity;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Directories;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Node;

/// <summary>Runs the broker's scans for damage: in the background, and on request.</summary>
internal sealed class ScanPart
{
    private readonly ScanLedger _ledger;
    private readonly RequestedScans _requested;
    private readonly BackgroundScan? _background;
    private readonly Action<Exception> _onFatalError;
    private Task _loop = Task.CompletedTask;

    public ScanPart(NodeCore core, LogManager logs, ReplicaManager replicas)
    {
        NodeEnvironment environment = core.Environment;
        ScanServices services = new(
            logs, name => replicas.Get(name) is { } partition ? new CleanerTarget(partition.Log, partition.Post) : null,
            environment.Storage, environment.Time, core.Logger, environment.OtherThread);
        _onFatalError = environment.OnFatalError;
        _ledger = new ScanLedger(services);
        _requested = new RequestedScans(services, _ledger);
        _background = core.Config.GetLong(OwnConfigs.ScanInterval) is > 0 and long intervalMs
            ? new BackgroundScan(services, _ledger, intervalMs, core.Config.GetLong(OwnConfigs.ScanRate))
            : null;
        core.OwnHandlers.Serve(ListenerKind.Broker, OwnMessages.Verify, (step, _) => _requested.RespondAsync(step));
    }

    public ScanStatus Status => _ledger.Status;

    /// <param name="unfenced">Completes when the logs have their partitions.</param>
    public async Task RunAsync(Task unfenced)
    {
        await unfenced;
        try
        {
            await (_loop = _background?.RunAsync() ?? _loop);
        }
        catch (Exception error)
        {
            _onFatalError(error);
        }
    }

    /// <summary>Completes when no scan uses the disk any more.</summary>
    public Task StopAsync()
    {
        _background?.Dispose();
        return Task.WhenAll(_loop, _requested.StopAsync());
    }
}
