using System.Globalization;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Metadata.Loading;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Node;

/// <summary>Runs the broker's log cleaner and applies dynamic config changes to it.</summary>
internal sealed class CleanerPart : IBrokerPart, IMetadataSubscriber
{
    private readonly EffectiveConfigs _configs;
    private readonly LogCleaner _cleaner;
    private readonly long? _heapLimitBytes;

    public CleanerPart(NodeCore core, DirectoryPart directories, ReplicaManager replicas)
    {
        _configs = new EffectiveConfigs(core.Config.Properties, core.Config.NodeId);
        _heapLimitBytes = core.Environment.HeapLimitBytes;
        ILogger logger = core.Logger;
        _cleaner = new LogCleaner(new LogCleanerServices
        {
            Time = core.Environment.Time,
            Targets = () =>
                from partition in replicas.Partitions
                where partition.Log.Options.IsCompacted
                select new CleanerTarget(partition.Log, partition.Post) { Replicas = partition.Removals },
            WriteCheckpoint = directories.Logs.WriteCleanerCheckpoint,
            Options = OptionsOf(ConfigsImage.Empty),
            HashSecret = core.Environment.HashSecret,
            Cleaned = stats => BrokerLogMessages.LogCleaned(
                logger, stats.Partition, stats.EndOffset, stats.BytesRead, stats.BytesKept, stats.DurationMs),
            Conditions = core.Conditions,
            Failed = directories.HandleError,
        });
    }

    public void Start(MetadataLoader loader)
    {
        loader.Subscribe(this);
        _cleaner.Start();
    }

    public Task StopAsync() => _cleaner.StopAsync();

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (delta.ChangedConfigs.Any(static resource => resource.Type == ConfigResourceType.Broker))
        {
            CleanerOptions options = OptionsOf(image.Configs);
            if (options != _cleaner.Options)
            {
                _cleaner.Reconfigure(options);
            }
        }
    }

    private CleanerOptions OptionsOf(ConfigsImage configs)
    {
        string Text(string name) => _configs.BrokerValue(configs, name)!;
        double Number(string name) => double.Parse(Text(name), CultureInfo.InvariantCulture);
        return new CleanerOptions
        {
            IsEnabled = bool.Parse(Text("log.cleaner.enable")),
            Threads = (int)Number("log.cleaner.threads"),
            DedupeBufferBytes = long.Parse(Text("log.cleaner.dedupe.buffer.size"), CultureInfo.InvariantCulture),
            HeapLimitBytes = _heapLimitBytes,
            LoadFactor = Number("log.cleaner.io.buffer.load.factor"),
            IoBufferBytes = (int)Number("log.cleaner.io.buffer.size"),
            MaxBytesPerSecond = Number("log.cleaner.io.max.bytes.per.second"),
            BackoffMs = Math.Max(1, long.Parse(Text("log.cleaner.backoff.ms"), CultureInfo.InvariantCulture)),
        };
    }
}
