using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tiering.Ownership;

namespace KRaftSharp.Tests.Unit.Broker.Tiering.Ownership;

/// <summary>A cluster and a copy of its disks on one store, under crashes, lost disks and a faulty store.</summary>
public sealed class TenureTests
{
    private const int Seeds = 80;
    private const int StepMs = 10;
    private const int CalmMs = 20 * TenureCluster.RoundMs;
    private const int StormMs = 60 * TenureCluster.RoundMs;

    /// <summary>The danger is a clone that starts at once: it finds the token that its own disks remember.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Slow")]
    public void Clone_StartsAfterTheOriginal_NeverOwnsTheStoreUntilItTakesOver(bool isCopiedCold)
    {
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            World world = new(seed);
            TenureCluster original = world.Start(new(world.Store, world.Time, world.Random.Fork()));
            world.Run(StormMs, world.Disturb);
            world.Calm();
            Assert.True(original.OwnsEverywhere, $"seed {seed}: the owner is locked out");

            TenureCluster clone = original.Snapshot();
            if (isCopiedCold)
            {
                world.Start(original);
            }

            int delayMs = world.Random.Below(3) * world.Random.Below(300);
            world.Run(delayMs + (isCopiedCold ? 2 * TenureCluster.RoundMs : 0));
            world.Start(clone);
            world.Run(CalmMs);

            // From now on every start of the clone is later than the original's metadata.
            clone.MetadataEnd += 1_000_000;
            world.Run(StormMs, cluster => world.Disturb(cluster, losesDisks: cluster == original));
            world.Calm();
            Assert.False(original.WasRefused, $"seed {seed}: the owner is taken for a clone");
            Assert.True(original.OwnsEverywhere, $"seed {seed}: the clone has locked the owner out");
            Assert.True(clone is { HasOwned: false, WasRefused: true }, $"seed {seed}: the clone is not refused");

            world.TakeOver(clone);
            world.Run(CalmMs);
            original.HasOwned = false;
            world.Run(CalmMs);
            Assert.True(clone.OwnsEverywhere && !original.HasOwned, $"seed {seed}: the takeover has failed");
        }
    }

    [Fact]
    public void Clone_FindsOnlyEarlierTokensThatAreRenewed_Waits()
    {
        World world = new(1) { IsMetadataIdle = true };
        TenureCluster original = world.Start(new(world.Store, world.Time, world.Random.Fork()));
        world.Run(CalmMs);
        TenureCluster clone = world.Start(original.Snapshot());
        world.Run(StormMs);

        // The clone gets the store back first, and finds the token of before the outage.
        original.Faults.Outage = clone.Faults.Outage = ObjectStoreError.Unavailable;
        world.Run(CalmMs);
        clone.Faults.Heal();
        world.Run(TenureCluster.RoundMs);
        world.Calm();

        Assert.True(original.OwnsEverywhere && !clone.HasOwned);
    }

    /// <param name="livesMs">The time for which the original runs after its upload.</param>
    [Theory]
    [InlineData(0, true)]
    [InlineData(CalmMs, true)]
    [InlineData(CalmMs, false)]
    public void Clone_LacksAnUploadOfTheSilentOriginal_NeverOwnsTheStore(int livesMs, bool isStopped)
    {
        (World world, TenureCluster original) = Idle();
        TenureCluster clone = original.Snapshot();
        original.Upload(0);
        world.Run(livesMs);
        original.Faults.Outage = ObjectStoreError.Unavailable;
        if (isStopped)
        {
            original.StopAll();
        }

        // Any two of its brokers must see it, also those that did not upload.
        world.Start(clone).Stop(0);
        world.Run(CalmMs);
        world.Calm();

        Assert.Equal((false, true), (clone.HasOwned, clone.WasRefused));
        Assert.Equal((true, false), (original.OwnsEverywhere, original.WasRefused));
    }

    /// <summary>Both stores have one name, as a volume and its mount point have.</summary>
    [Theory]
    [InlineData("an empty store", 0)]
    [InlineData("an empty store", 1)]
    [InlineData("a copy of the store", 0)]
    [InlineData("a copy of the store", 1)]
    [InlineData("a copy that it took over", 1)]
    [InlineData("a copy, without one broker", 1)]
    [InlineData("a copy, and then a disk is lost", 1)]
    public void Clone_HasUploadedMoreElsewhere_NeverOwnsTheStoppedOriginalsStore(string elsewhere, int laterUploads)
    {
        (World world, TenureCluster original) = Idle();
        original.AddSegment(0);
        world.Run(CalmMs);
        TenureCluster clone = original.Snapshot();
        clone.Store = new MemoryStore(world.Time);
        foreach (ObjectEntry entry in elsewhere == "an empty store" ? [] : world.Store.Entries)
        {
            clone.Store[entry.Key] = world.Store[entry.Key];
        }

        Enumerable.Range(0, laterUploads).ToList().ForEach(original.AddSegment);
        world.Run(CalmMs);
        original.StopAll();
        world.Start(clone);
        if (elsewhere == "a copy, without one broker")
        {
            clone.Stop(2);
        }
        else if (elsewhere == "a copy that it took over")
        {
            world.TakeOver(clone);
        }

        world.Run(CalmMs);
        Enumerable.Repeat(0, 5).ToList().ForEach(clone.AddSegment);
        world.Run(CalmMs);
        Assert.True(clone.CatalogEnd > original.CatalogEnd);

        clone.StopAll();
        (clone.Store, clone.HasOwned) = (world.Store, false);
        world.Start(clone).Restart(1, losesDisk: elsewhere == "a copy, and then a disk is lost");
        world.Run(CalmMs);
        world.Calm();

        Assert.Equal((false, true), (clone.HasOwned, clone.WasRefused));
        Assert.Equal((true, false), (original.OwnsEverywhere, original.WasRefused));
    }

    [Fact]
    public void Owner_RestartsWhileTheStoreLacksASegment_ContinuesFromItsMemory()
    {
        (World world, TenureCluster owner) = Idle();
        owner.AddSegment(0);
        owner.StopAll();
        world.Store[world.Store.Entries.Single(static entry => entry.Size == 0).Key] = null;

        world.Calm();

        Assert.Equal((true, false), (owner.OwnsEverywhere, owner.WasRefused));
    }

    [Fact]
    public void Successor_IsFarBehindTheFormerOwner_RestartsAndIsToldFromItsOwnClone()
    {
        (World world, TenureCluster original) = Idle();
        TenureCluster successor = original.Snapshot();
        original.CatalogEnd += 1000;
        original.Upload(0);
        original.StopAll();
        world.TakeOver(world.Start(successor));
        world.Run(CalmMs);
        world.Start(successor);
        world.Run(CalmMs);
        Assert.True(successor.OwnsEverywhere);

        TenureCluster clone = successor.Snapshot();
        successor.Upload(1);
        successor.StopAll();
        world.Start(clone);
        world.Run(CalmMs);

        Assert.Equal((false, true), (clone.HasOwned, clone.WasRefused));
    }

    [Theory]
    [InlineData("a crash in an upload")]
    [InlineData("a crash before the notice")]
    [InlineData("a power loss that cuts the catalog")]
    [InlineData("the loss of the uploader's disk")]
    [InlineData("the loss of the uploader")]
    [InlineData("a catalog that comes late")]
    [InlineData("a release without tokens")]
    public void Owner_RestartsAfterItsOwnHistory_IsNeverRefused(string history)
    {
        (World world, TenureCluster owner) = Idle();
        owner.AddSegment(0);
        owner.StopAll();
        owner.HasOwned = false;
        owner.IsCatalogOffline = history == "a catalog that comes late";
        owner.CatalogEnd += history switch
        {
            "a crash before the notice" or "a release without tokens" => 1,
            "a power loss that cuts the catalog" => -1,
            _ => 0,
        };
        if (history == "a release without tokens")
        {
            world.Store.Entries.ToList().ForEach(entry => world.Store[entry.Key] = null);
        }

        // The uploader is the last to start.
        owner.Restart(1);
        owner.Restart(2);
        world.Run(TenureCluster.RoundMs);
        if (history != "the loss of the uploader")
        {
            owner.Restart(0, losesDisk: history is "the loss of the uploader's disk" or "a catalog that comes late");
        }

        world.Run(CalmMs);
        owner.IsCatalogOffline = false;
        world.Run(CalmMs);

        Assert.Equal((true, false), (owner.HasOwned, owner.WasRefused));
    }

    private static (World World, TenureCluster Owner) Idle()
    {
        World world = new(1) { IsMetadataIdle = true };
        TenureCluster owner = world.Start(new(world.Store, world.Time, world.Random.Fork()) { CatalogEnd = 10 });
        world.Run(CalmMs);
        return (world, owner);
    }

    private sealed class World
    {
        private readonly List<TenureCluster> _clusters = [];

        public World(ulong seed) => (Random, Store) = (new Prng(seed), new MemoryStore(Time));

        public ManualTime Time { get; } = new();

        public Prng Random { get; }

        public MemoryStore Store { get; }

        public bool IsMetadataIdle { get; init; }

        public TenureCluster Start(TenureCluster cluster)
        {
            if (!_clusters.Contains(cluster))
            {
                _clusters.Add(cluster);
            }

            for (int id = 0; id < TenureCluster.Size; id++)
            {
                cluster.Restart(id);
            }

            return cluster;
        }

        public void Run(int ms, Action<TenureCluster>? disturb = null)
        {
            for (int left = ms; left > 0; left -= StepMs)
            {
                Time.Advance(StepMs);
                foreach (TenureCluster cluster in _clusters)
                {
                    cluster.MetadataEnd += IsMetadataIdle ? 0 : 1;
                    disturb?.Invoke(cluster);
                    cluster.Step();
                }
            }
        }

        public void Disturb(TenureCluster cluster) => Disturb(cluster, losesDisks: true);

        public void Disturb(TenureCluster cluster, bool losesDisks)
        {
            (int id, StoreFaults faults) = (Random.Below(TenureCluster.Size), cluster.Faults);
            Action? fault = Random.Below(300) switch
            {
                0 => () => cluster.Stop(id),
                1 or 2 => () => cluster.Restart(id, losesDisks && Random.Below(2) == 0),
                3 => () => Start(cluster),
                4 => () => cluster.CutOff = id,
                5 => () => faults.Outage = ObjectStoreError.Unavailable,
                6 => () => faults.DelayMs = (2, Random.Between(10, 400)),
                7 => () => (faults.ErrorShare, faults.LostShare, faults.LateShare) = (0.1, 0.2, 0.2),
                8 or 9 or 10 => faults.Heal,
                < 40 => () => cluster.Upload(id),
                _ => null,
            };
            fault?.Invoke();
        }

        public void Calm()
        {
            foreach (TenureCluster cluster in _clusters)
            {
                cluster.Faults.Heal();
                cluster.CutOff = -1;
                cluster.StartStopped();
            }

            Run(2 * CalmMs);
        }

        public void TakeOver(TenureCluster cluster)
        {
            OwnerTokens tokens = new(cluster.Store, new OwnObjects(cluster.Store, ""));
            Assert.True(WriteAsync().IsCompletedSuccessfully);

            async Task WriteAsync() => await tokens.WriteAsync(
                OwnerToken.Takeover((await tokens.ListAsync(default)).Newest, cluster.Incarnations), default);
        }
    }
}
