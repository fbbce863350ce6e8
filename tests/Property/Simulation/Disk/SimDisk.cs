using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Simulation.Disk;

/// <summary>A machine's file system: the visible tree, the durable tree, and the journal between them. A sync of a
/// directory makes only the changes of that directory durable, and a power loss keeps a prefix of the others. The disk
/// outlives the node's processes.</summary>
internal sealed class SimDisk
{
    private static readonly (int MinMs, int MaxMs) UsualFlushDelay = (0, 4);
    private readonly List<NameChange> _journal = [];
    private readonly Tree _durable = new();

    public Tree Now { get; private set; } = new();

    /// <summary>True while writes and creations fail with "no space left". Deletions and reads still work.</summary>
    public bool IsFull { get; set; }

    /// <summary>The capacity, or null for a disk that never runs out.</summary>
    public long? Size { get; set; }

    /// <summary>The space that another program takes.</summary>
    public long ForeignBytes { get; set; }

    /// <summary>The numbers that the file system reports in place of the true ones.</summary>
    public (long Total, long Usable)? Reported { get; set; }

    public long TotalBytes => Size ?? 1L << 40;

    public long FreeBytes =>
        IsFull ? 0 : Math.Max(0, TotalBytes - ForeignBytes - Now.Files.Values.Sum(static file => file.Length));

    /// <summary>A directory whose disk is detached. All access fails, but the content is kept.</summary>
    public string? Missing { get; set; }

    /// <summary>True while the disk shows no usable space, although small writes still succeed.</summary>
    public bool ReportsNoSpace { get; set; }

    /// <summary>True if a preallocation succeeds and holds no space, as on ZFS.</summary>
    public bool IgnoresPreallocation { get; set; }

    /// <summary>The number of upcoming syncs that fail.</summary>
    public int FailingFlushes { get; set; }

    /// <summary>The number of files from which a node flushes them together.</summary>
    public int MinSharedFlushFiles { get; init; } = int.MaxValue;

    /// <summary>The range of a sync's duration.</summary>
    public (int MinMs, int MaxMs) FlushDelay { get; set; } = UsualFlushDelay;

    /// <summary>The latest fault that makes calls wait. It ends by itself.</summary>
    public DiskHang? Hang { get; set; }

    /// <summary>True if an operation has failed since the last <see cref="Heal"/>.</summary>
    public bool HasFailed { get; set; }

    /// <summary>True after a fault has changed a file. The node may then log errors, but must not stop.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>A planted fault: syncs of files with this in their path do nothing.</summary>
    public string? NeverSynced { get; init; }

    /// <summary>Called after <see cref="WritesUntilPowerLoss"/> more writes.</summary>
    public Action? PowerLost { get; set; }

    public int WritesUntilPowerLoss { get; set; }

    /// <summary>Receives the new path before each rename.</summary>
    public Action<string>? Renaming { get; set; }

    /// <summary>Counts a change towards <see cref="PowerLost"/>.</summary>
    public void CountWrite()
    {
        if (PowerLost is { } lost && --WritesUntilPowerLoss <= 0)
        {
            lost();
        }
    }

    /// <summary>Clears all faults.</summary>
    public void Heal()
    {
        IsFull = false;
        Missing = null;
        FailingFlushes = 0;
        FlushDelay = UsualFlushDelay;
        HasFailed = false;
    }

    /// <param name="directories">The directories whose sync makes the change durable. Without any, as for an operator's
    /// change, the next sync makes it durable, together with all earlier changes.</param>
    public void Change(Action<Tree> change, params string[] directories)
    {
        change(Now);
        _journal.Add(new NameChange(change, directories));
    }

    /// <summary>Makes the changes of all directories durable.</summary>
    public void SyncNames()
    {
        _journal.ForEach(change => change.Apply(_durable));
        _journal.Clear();
    }

    /// <summary>Makes the changes of one directory durable. A rename between two directories is atomic, so it takes the
    /// earlier changes of the other one with it.</summary>
    public void SyncNames(string directory)
    {
        HashSet<string> synced = [directory];
        List<NameChange> due = [];
        int lastOfOperator = _journal.FindLastIndex(static change => change.Directories.Length == 0);
        for (int i = _journal.Count - 1; i >= 0; i--)
        {
            if (i <= lastOfOperator || synced.Overlaps(_journal[i].Directories))
            {
                synced.UnionWith(_journal[i].Directories);
                due.Add(_journal[i]);
                _journal.RemoveAt(i);
            }
        }

        due.Reverse();
        due.ForEach(change => change.Apply(_durable));
    }

    /// <summary>Corrupts a file that recovery reads: a partition's newest segment, its indexes or its producer
    /// snapshots. Returns the file name, or null if there is none.</summary>
    /// <remarks>Spares older segments, which recovery does not scan, and the metadata log, because Raft requires that
    /// voters keep synced data.</remarks>
    public string? FlipBits(Prng random)
    {
        string[] newest =
        [
            .. Now.Files.Where(file => file.Value.Length > 0 && IsOfPartition(file.Key))
                .GroupBy(file => Tree.Parent(file.Key))
                .SelectMany(directory => directory
                    .GroupBy(file => Path.GetFileNameWithoutExtension(file.Key)).Last().Select(file => file.Key)),
        ];
        if (newest.Length == 0)
        {
            return null;
        }

        string path = newest[random.Below(newest.Length)];
        Now.Files[path].FlipBits(
            random.Between(1, 3), random, isLog: path.EndsWith(".log", StringComparison.Ordinal));
        return path;
    }

    public void LoseMachine(CrashLoss loss, Prng random)
    {
        int kept = loss switch
        {
            CrashLoss.Everything => 0,
            CrashLoss.Nothing => _journal.Count,
            _ => random.Below(_journal.Count + 1),
        };
        for (int i = 0; i < kept; i++)
        {
            _journal[i].Apply(_durable);
        }

        _journal.Clear();
        _durable.RemoveUnreachable();
        Now = _durable.Copy();
        foreach (SimFile file in Now.Files.Values)
        {
            file.LoseMachine(loss, random);
        }
    }

    private static bool IsOfPartition(string path) =>
        path.EndsWith("index", StringComparison.Ordinal) || path.EndsWith(".log", StringComparison.Ordinal)
            ? !path.Contains("/__cluster_metadata-0/", StringComparison.Ordinal)
            : path.EndsWith(".snapshot", StringComparison.Ordinal);

    /// <param name="Directories">The directories whose entries change, or which move or vanish.</param>
    private sealed record NameChange(Action<Tree> Apply, string[] Directories);

    /// <summary>Directories and named files. Paths use forward slashes and have no trailing one.</summary>
    internal sealed class Tree
    {
        public SortedDictionary<string, SimFile> Files { get; } = new(StringComparer.Ordinal);

        public SortedSet<string> Directories { get; } = new(StringComparer.Ordinal) { "", "/" };

        public static string Normalize(string path)
        {
            string trimmed = path.Replace('\\', '/').TrimEnd('/');
            return trimmed.Length == 0 ? "/" : trimmed;
        }

        public static string Parent(string path)
        {
            int slash = path.LastIndexOf('/');
            return slash <= 0 ? (slash == 0 ? "/" : "") : path[..slash];
        }

        public static string Name(string path) => path[(path.LastIndexOf('/') + 1)..];

        public IEnumerable<string> FilesIn(string directory) =>
            Files.Keys.Where(file => Parent(file) == directory).Select(Name);

        public IEnumerable<string> DirectoriesIn(string directory) =>
            Directories.Where(child => child is not ("" or "/") && Parent(child) == directory).Select(Name);

        public void CreateDirectories(string path)
        {
            for (string at = path; at is not ("" or "/"); at = Parent(at))
            {
                Directories.Add(at);
            }
        }

        public void Rename(string from, string to)
        {
            if (Files.Remove(from, out SimFile? file))
            {
                Files[to] = file;
                return;
            }

            foreach (string inside in Files.Keys.Where(path => IsInside(path, from)).ToList())
            {
                Files.Remove(inside, out SimFile? moved);
                Files[to + inside[from.Length..]] = moved!;
            }

            foreach (string inside in Directories.Where(path => path == from || IsInside(path, from)).ToList())
            {
                Directories.Remove(inside);
                Directories.Add(to + inside[from.Length..]);
            }
        }

        public void DeleteDirectory(string path)
        {
            foreach (string inside in Files.Keys.Where(file => IsInside(file, path)).ToList())
            {
                Files.Remove(inside);
            }

            Directories.RemoveWhere(directory => directory == path || IsInside(directory, path));
        }

        /// <summary>Returns a directory with all those below it. For a file or a missing path, returns none.</summary>
        public IEnumerable<string> Subtree(string path) =>
            Directories.Contains(path) ? Directories.Where(one => one == path || IsInside(one, path)) : [];

        /// <summary>Removes the content of each directory whose own name is missing.</summary>
        public void RemoveUnreachable()
        {
            // A parent sorts before its children.
            foreach (string directory in Directories.ToList().Where(one => !Directories.Contains(Parent(one))))
            {
                Directories.Remove(directory);
            }

            foreach (string file in Files.Keys.Where(one => !Directories.Contains(Parent(one))).ToList())
            {
                Files.Remove(file);
            }
        }

        public Tree Copy()
        {
            var copy = new Tree();
            foreach ((string path, SimFile file) in Files)
            {
                copy.Files[path] = file;
            }

            copy.Directories.UnionWith(Directories);
            return copy;
        }

        private static bool IsInside(string path, string directory) =>
            path.Length > directory.Length && path[directory.Length] == '/'
            && path.StartsWith(directory, StringComparison.Ordinal);
    }
}
