using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Testing.Storage;
using KRaftSharp.Tiering.Ownership;

namespace KRaftSharp.Tests.Unit.Broker.Tiering.Ownership;

/// <summary>Three brokers that run only their <see cref="StoreTenure"/>, on a model of the metadata and the
/// catalog.</summary>
internal sealed class TenureCluster(MemoryStore store, ManualTime time, Prng random)
{
    public const int Size = 3;
    public const int RoundMs = 100;

    private const string Segments = "segments/";
    private const string Directory = "/meta";
    private const string Path = $"{Directory}/{OwnerFile.Name}";

    private readonly MemoryStorage[] _disks = [NewDisk(), NewDisk(), NewDisk()];
    private readonly Broker?[] _brokers = new Broker?[Size];
    private readonly SortedDictionary<int, string> _registered = [];
    private readonly HashSet<string> _segments = [];

    /// <summary>The store that the brokers use from their next start on.</summary>
    public MemoryStore Store { get; set; } = store;

    public StoreFaults Faults { get; } = new();

    public long MetadataEnd { get; set; }

    /// <summary>The number of records in the catalog.</summary>
    public long CatalogEnd { get; set; }

    /// <summary>While it is true, a broker that has started since has read nothing of the catalog.</summary>
    public bool IsCatalogOffline { get; set; }

    /// <summary>The broker that gets no metadata, or -1.</summary>
    public int CutOff { get; set; } = -1;

    /// <summary>True once a broker has been allowed to change the store.</summary>
    public bool HasOwned { get; set; }

    /// <summary>True once a broker has reported another owner.</summary>
    public bool WasRefused { get; private set; }

    public bool OwnsEverywhere => Array.TrueForAll(_brokers, static one => one?.Owns == true);

    public IReadOnlyList<string> Incarnations => [.. _registered.Values];

    private IEnumerable<string> StoredSegments =>
        Store.Entries.Select(static one => one.Key)
            .Where(static key => key.StartsWith(Segments, StringComparison.Ordinal));

    /// <summary>Returns a stopped cluster with copies of the disks.</summary>
    public TenureCluster Snapshot()
    {
        TenureCluster clone = new(Store, time, random.Fork()) { MetadataEnd = MetadataEnd, CatalogEnd = CatalogEnd };
        clone._segments.UnionWith(_segments);
        for (int id = 0; id < Size; id++)
        {
            clone._registered[id] = _registered[id];
            if (_disks[id].FileExists(Path))
            {
                clone._disks[id].WriteAtomically(Path, _disks[id].ReadAllBytes(Path));
            }
        }

        return clone;
    }

    public void Stop(int id)
    {
        _ = _brokers[id]?.File.CloseAsync();
        _brokers[id] = null;
    }

    public void StopAll() => Enumerable.Range(0, Size).ToList().ForEach(Stop);

    /// <summary>Begins an upload, if the broker may.</summary>
    public void Upload(int id)
    {
        if (_brokers[id] is { Owns: true } broker)
        {
            broker.CatalogRead = ++CatalogEnd;
            _ = broker.Tenure.AnnounceAsync(random.NextUuid());
        }
    }

    /// <summary>Makes a whole upload, if the broker may.</summary>
    public void AddSegment(int id)
    {
        if (_brokers[id] is { Owns: true })
        {
            Upload(id);
            string key = $"{Segments}{random.NextUuid()}";
            Store[key] = [];
            _segments.Add(key);
        }
    }

    public void Restart(int id, bool losesDisk = false)
    {
        Stop(id);
        _disks[id] = losesDisk ? NewDisk() : _disks[id];
        _registered[id] = $"{random.NextUuid()}";
        FaultyStore way = new(Store, time, random.Fork()) { Faults = Faults };
        Broker broker = new(new OwnerFile(_disks[id], Directory, Store.Name), time.NowMs + random.Below(RoundMs))
        {
            View = new Membership(_registered[id], MetadataEnd++, MetadataEnd, Incarnations),
        };
        broker.Tenure = new StoreTenure(new TenureServices
        {
            Place = Store.Name,
            Tokens = new OwnerTokens(way, new OwnObjects(way, "")),
            File = broker.File,
            Progress = new CatalogProgress(() => broker.CatalogRead, CatchUpAsync),
            LacksAllCopiesAsync = static () => Task.FromResult(false),
            FindDifferenceAsync = () => Task.FromResult(_segments.SetEquals(StoredSegments) ? null : "differs"),
            Membership = () => broker.View,
            IntervalMs = static () => RoundMs,

            // The last round of a stopped broker still ends here, which that of a killed process does not.
            Conditions = new ConditionBoard(time, _ => WasRefused |= _brokers[id] == broker),
            Stopping = CancellationToken.None,
        });
        _brokers[id] = broker;

        Task CatchUpAsync()
        {
            if (IsCatalogOffline)
            {
                throw new ObjectStoreException(ObjectStoreError.Unavailable, "the catalog is offline");
            }

            broker.CatalogRead = CatalogEnd;
            return Task.CompletedTask;
        }
    }

    public void StartStopped()
    {
        foreach (int id in Enumerable.Range(0, Size).Where(id => _brokers[id] is null))
        {
            Restart(id);
        }
    }

    /// <summary>Starts the rounds that are due.</summary>
    public void Step()
    {
        for (int id = 0; id < Size; id++)
        {
            if (_brokers[id] is not { } broker || time.NowMs < broker.DueMs)
            {
                continue;
            }

            broker.DueMs += RoundMs;
            if (id != CutOff)
            {
                broker.View = broker.View with { MetadataEnd = MetadataEnd, Incarnations = Incarnations };
                broker.CatalogRead = IsCatalogOffline ? broker.CatalogRead : CatalogEnd;
            }

            if (broker.Round.IsCompleted)
            {
                Assert.True(broker.Round.Exception?.InnerException is null or ObjectStoreException);
                HasOwned |= broker.Owns;
                broker.Round = broker.Tenure.RenewAsync(static () => Task.CompletedTask);
            }
        }
    }

    private static MemoryStorage NewDisk()
    {
        MemoryStorage disk = new();
        disk.CreateDirectory(Directory);
        return disk;
    }

    private sealed class Broker(OwnerFile file, long dueMs)
    {
        public OwnerFile File => file;

        public long DueMs { get; set; } = dueMs;

        public long CatalogRead { get; set; }

        public required Membership View { get; set; }

        public StoreTenure Tenure { get; set; } = null!;

        public Task Round { get; set; } = Task.CompletedTask;

        public bool Owns => Tenure.VerifyAsync().IsCompletedSuccessfully;
    }
}
