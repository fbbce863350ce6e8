using KRaftSharp.Broker.Node;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tiering.Status;

namespace KRaftSharp.Tiering.Stores;

/// <summary>Keeps the state of a node's store current: probes it while nothing else calls it or while it fails, and
/// reports its faults. Thread-safe.</summary>
internal sealed class StoreMonitor(NodeStore store, KafkaNode node, TierStats stats, TimeProvider time)
{
    private const long IdleProbeMs = 10_000;
    private const long BadObjectMs = 600_000;
    private const int MaxStrays = 100;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private readonly DiskForecast _forecast = new(node, time.MonotonicMs());

    /// <summary>Runs until the store is disposed.</summary>
    public void Start() =>
        RunAsync().OwnedBy(node.Conditions.OwnerOf(FailureCodes.RemoteStore, store.Store.Name));

    public StoreState State()
    {
        long nowMs = time.MonotonicMs();
        PartitionTier[] led = [.. stats.Partitions()];
        (StoreFault fault, string? cause) = store.Store.Judge();
        if (fault < StoreFault.Stalled
            && (stats.Blocked ?? led.Select(one => one.Error).OfType<string>().FirstOrDefault()) is { } error)
        {
            (fault, cause) = (StoreFault.Stalled, error);
        }

        lock (_forecast)
        {
            _forecast.Sample(nowMs);
            return new StoreState(
                store.Store.Name, fault, cause, led.Sum(one => one.CopyLagBytes), _forecast.FullInMs(),
                stats.LastBadObject is { } bad && nowMs - bad.AtMs < BadObjectMs ? bad.Message : null,
                [.. stats.Strays().Take(MaxStrays)]);
        }
    }

    private async Task RunAsync()
    {
        Task probe = Task.CompletedTask;
        while (true)
        {
            await Task.Delay(Interval, time, store.Stopped);
            lock (_forecast)
            {
                _forecast.Sample(time.MonotonicMs());
            }

            (StoreFault fault, string? cause) = store.Store.Judge();
            node.Conditions.Report(FailureCodes.RemoteStore, store.Store.Name, fault == StoreFault.None
                ? null
                : new($"Tiered storage has a fault, and records stay on the local disks: {cause}"));
            bool isIdle = store.IsConfigured && store.Store.IdleMs > IdleProbeMs;
            if (probe.IsCompleted && (fault != StoreFault.None || isIdle))
            {
                probe = store.ProbeAsync(isFull: fault > StoreFault.Slow);
            }
        }
    }
}
