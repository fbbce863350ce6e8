using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Space;
using KRaftSharp.Log.Storage;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Node;

/// <summary>Sets up the reserve of free space in each directory of a node, and reads the free space once a second. So
/// it notices when a deletion or another program has changed that space, and reports the health code disk-full.
/// <see cref="DirectorySpace"/> explains the reserve.</summary>
internal sealed class SpacePart : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly List<Watch> _watches = [];

    public SpacePart(NodeEnvironment environment, NodeConfig config, ConditionBoard conditions)
    {
        Storage = environment.Storage;
        if (config.GetLong(OwnConfigs.DiskReserve) is not 0 and long reserveBytes)
        {
            List<DirectorySpace> spaces =
            [
                .. config.LogDirectories.Append(config.MetadataDirectory).DistinctBy(LogPaths.Normalize).Select(
                    path => new DirectorySpace(environment.Storage, StorageDirectory.Absolute(path), reserveBytes)
                    {
                        Deletions = DeletionPacer.For(environment.Storage, environment.Time),
                    }),
            ];
            Storage = new GuardedStorage(environment.Storage, spaces);
            _watches = spaces.ConvertAll(space => new Watch(space, environment.Time, conditions));
        }
    }

    /// <summary>The file system that all parts of the node must use.</summary>
    public IStorage Storage { get; }

    /// <summary>Starts to watch the directories. The first look also creates the ballast, a file that holds space for
    /// emergencies. The node must hold the locks of its directories.</summary>
    /// <param name="failed">The directories that the node does not use.</param>
    public void Start(IEnumerable<string> failed) =>
        _watches.FindAll(watch => !failed.Contains(watch.Path)).ForEach(static watch => watch.Look());

    public void Dispose() => _watches.ForEach(static watch => watch.Dispose());

    // Each directory has its own timer, because one disk can hang.
    private sealed class Watch(DirectorySpace space, TimeProvider time, ConditionBoard conditions) : IDisposable
    {
        private readonly Lock _lock = new();
        private ITimer? _timer;
        private bool _isDisposed;

        public string Path => space.Path;

        public void Look()
        {
            lock (_lock)
            {
                if (!_isDisposed)
                {
                    space.Refresh();
                    conditions.Report(HealthCodes.DiskFull, space.Path, space.IsLow ? Cause() : null);
                    _timer ??= time.CreateTimer(_ => Look(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
                    _timer.Change(Interval, Timeout.InfiniteTimeSpan);
                }
            }
        }

        public void Dispose()
        {
            lock (_lock)
            {
                _isDisposed = true;
                _timer?.Dispose();
                space.Deletions?.Dispose();
            }
        }

        private ConditionCause Cause() => space.LacksInodes
            ? new($"The disk of {space.Path} is full: it has too few free inodes to create files")
            {
                Remedy = DiskState.InodeAdvice,
            }
            : new($"The disk of {space.Path} is full: it has less free space than the reserve of "
                + $"{space.ReserveBytes} bytes ({OwnConfigs.DiskReserve})");
    }
}
