using System.Globalization;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Broker.Membership;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Subscription;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Metadata.Loading;

namespace KRaftSharp.Broker.Node;

/// <summary>Opens a broker's logs, and tracks and reports its failed (KIP-112, KIP-858) and cordoned (KIP-1066) log
/// directories. A cordoned directory keeps its replicas, but gets no new ones.</summary>
/// <remarks>Any thread. A failed directory takes only its own replicas offline. The node stops if it is the last log
/// directory or the metadata directory.</remarks>
internal sealed class DirectoryPart : IMetadataSubscriber, IReportedDirectories, IBrokerPart
{
    private const string Cordoned = "cordoned.log.dirs";

    private readonly NodeCore _core;
    private readonly string _metadataDirectory;
    private readonly EffectiveConfigs _configs;
    private readonly ITimer _deadline;
    private IReadOnlySet<string> _cordoned;
    private bool _wasCordoned;
    private int _reported;

    public DirectoryPart(NodeCore core, NodeStorage storage)
    {
        _core = core;
        _metadataDirectory = storage.MetadataDirectory;
        NodeEnvironment environment = core.Environment;
        _configs = new EffectiveConfigs(core.Config.Properties, core.Config.NodeId);
        _cordoned = CordonedIn(ConfigsImage.Empty);
        _deadline = environment.Time.CreateTimer(
            _ => OnDeadline(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        DynamicValue<long> producerExpiration = new(
            () => core.Loader.Current.Configs, _configs, "producer.id.expiration.ms",
            static text => long.Parse(text, CultureInfo.InvariantCulture));
        Logs = OpenLogs(new LogManagerOptions
        {
            Storage = environment.Storage,
            Directories = storage.LogDirectories,
            Failures = storage.Failures,
            Time = environment.Time,
            Random = environment.Random.Fork(),
            ForEach = environment.ForEach,
            ForEachDirectory = environment.ForEachDirectory,

            // A log also drops old producers whenever it loads a snapshot, as at a start. So while the clock is not
            // confirmed (see CheckedClock), the expiration is endless.
            ProducerIdExpirationMs = () => environment.Time.ExpiryClockMs() == TimeExtensions.NothingExpiresMs
                ? long.MaxValue
                : producerExpiration.Value,
            Report = text => BrokerLogMessages.LogReport(core.Logger, core.Config.NodeId, text),
            Warn = text => ReplicationLogMessages.StorageWarning(core.Logger, core.Config.NodeId, text),
            LogFailed = (_, error) => HandleError(error),
            Flushed = Flushes.Record,
            Conditions = core.Conditions,
        });
    }

    public LogManager Logs { get; }

    /// <summary>The latency of log flushes.</summary>
    public LatencyHistogram Flushes { get; } = new();

    /// <summary>Called when a directory fails.</summary>
    public Action<LogDirectory>? Failed { get; set; }

    /// <summary>Called when a change must be reported to the controller.</summary>
    public Action? Changed { get; set; }

    public IReadOnlyList<Uuid> Online => Ids(static directory => directory.IsOnline);

    public IReadOnlyList<Uuid> Offline => Ids(static directory => !directory.IsOnline);

    public IReadOnlyList<Uuid>? CordonedIds => Volatile.Read(ref _wasCordoned) ? Ids(IsCordoned) : null;

    /// <summary>Returns the current value of replica.alter.log.dirs.io.max.bytes.per.second.</summary>
    public double MoveBytesPerSecond()
    {
        ConfigsImage configs = _core.Loader.Current.Configs;
        const string Key = "replica.alter.log.dirs.io.max.bytes.per.second";
        return configs.For(ConfigResource.Broker(_core.Config.NodeId)).TryGetValue(Key, out string? text)
            || configs.For(ConfigResource.DefaultBroker).TryGetValue(Key, out text)
            ? double.Parse(ConfigValue.Normalize(BrokerConfigs.Dynamic[Key], text)!, CultureInfo.InvariantCulture)
            : double.MaxValue;
    }

    public bool IsCordoned(LogDirectory directory)
    {
        IReadOnlySet<string> cordoned = Volatile.Read(ref _cordoned);
        return cordoned.Contains("*") || cordoned.Contains(directory.Path);
    }

    /// <summary>Takes a failed directory offline, or stops the node if the error is fatal.</summary>
    public void HandleError(Exception error)
    {
        if (Logs is null)
        {
            // The error comes from inside LogManager.Open, which has not returned yet, and reports fatal errors itself.
            return;
        }

        if (error is not StorageException storage || Logs.DirectoryOf(storage.Path) is not { } directory
            || !CanRunWithout(directory))
        {
            _core.Environment.OnFatalError(error);
        }
        else if (Logs.TakeOffline(directory, storage.Kind))
        {
            BrokerLogMessages.DirectoryFailed(_core.Logger, _core.Config.NodeId, directory.Path, storage);
            _deadline.Change(
                TimeExtensions.TimerDelay(_core.Config.GetLong("log.dir.failure.timeout.ms")),
                Timeout.InfiniteTimeSpan);
            Failed?.Invoke(directory);
            Changed?.Invoke();
        }
    }

    public void SetReportedCount(int count) => Volatile.Write(ref _reported, count);

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (!delta.ChangedConfigs.Any(static resource => resource.Type == ConfigResourceType.Broker))
        {
            return;
        }

        IReadOnlySet<string> cordoned = CordonedIn(image.Configs);
        if (!cordoned.SetEquals(_cordoned))
        {
            Volatile.Write(ref _cordoned, cordoned);
            Changed?.Invoke();
        }
    }

    public void Start(MetadataLoader loader) => loader.Subscribe(this);

    public Task StopAsync()
    {
        _deadline.Dispose();
        return Task.CompletedTask;
    }

    private static LogManager OpenLogs(LogManagerOptions options)
    {
        try
        {
            return LogManager.Open(options);
        }
        catch (InvalidDataException error)
        {
            throw new NodeConfigException(error.Message, error);
        }
    }

    private bool CanRunWithout(LogDirectory failed) =>
        failed.Path != _metadataDirectory
        && Logs.Directories.Any(directory => directory.IsOnline && directory != failed);

    private List<Uuid> Ids(Func<LogDirectory, bool> isWanted) =>
        Logs.Directories.Where(one => isWanted(one) && !one.Id.IsZero).ToList().ConvertAll(static one => one.Id);

    private HashSet<string> CordonedIn(ConfigsImage configs)
    {
        IReadOnlyList<string> paths = ConfigValue.ParseList(_configs.BrokerValue(configs, Cordoned) ?? "");
        if (paths.Count > 0)
        {
            Volatile.Write(ref _wasCordoned, true);
        }

        return
        [
            .. paths.Select(
                path => path == "*" ? path : StorageDirectory.Absolute(LogPaths.Find(_core.Config, path) ?? path)),
        ];
    }

    /// <summary>Stops the node if the controller has still not acknowledged a failed directory. It would otherwise go
    /// on counting the replicas there as leaders and as in sync.</summary>
    private void OnDeadline()
    {
        // With an older metadata.version, the controller acknowledges the report but cannot act on it.
        if (Volatile.Read(ref _reported) < Offline.Count
            || _core.Loader.Current.Features is
            { HasMetadataVersion: true, MetadataVersion.IsDirectoryAssignmentSupported: false })
        {
            _core.Environment.OnFatalError(new StorageException(
                "A failed log directory could not be reported to the controller within log.dir.failure.timeout.ms"));
        }
    }
}
