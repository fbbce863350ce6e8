using KRaftSharp.History;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Disk;
using KRaftSharp.Tests.Property.Simulation.World;
using KRaftSharp.Tiering;

namespace KRaftSharp.Tests.Property.Simulation.Tiering;

/// <summary>Copies the disks of a running cluster, kills it in or after its next upload, and starts it from the copies.
/// In half of the runs, the copy first uploads more than the original to a store of its own.
/// It ends a run, because no other check holds for a cluster that has gone back in time.</summary>
/// <param name="awaitProperty">Runs until nothing is missing.</param>
internal sealed class SnapshotDrill(
    SimWorld world, ClusterMachine[] machines, MemoryStore store, Action<string, Func<string?>> awaitProperty)
{
    private const int LimitMs = 30_000;
    private const int MaxLaterMs = 1000;
    private const int ObjectsPerSegment = 3;

    private readonly TieredTopic _topic = new("cloned", machines);

    private int ObjectCount => store.Entries.Count(static entry => ObjectNames.TryParse(entry.Key, "", out _));

    private bool IsUploading => machines.Any(
        static machine => machine.Node?.TierStats()?.Partitions().Any(static one => one.CopyLagSegments > 0) == true);

    public void Run(int clientId, Func<MetadataImage?> newest)
    {
        world.Scheduler.Ran = null;
        ModelProducer first = Produce(new SimClient(world, clientId, ClusterSetup.BrokerPort), newest);
        Reach("the first upload", () => ObjectCount > 0);

        // A producer can outrun the uploads of small segments, and the snapshot must know of no later one.
        first.IsDraining = true;
        Reach("the end of the uploads", () => first.IsDone && !IsUploading);
        SimDisk.Tree[] snapshots = [.. machines.Select(static machine => CopyOf(machine.Disk.Now))];
        (int known, Dictionary<string, byte[]?> copied) = (ObjectCount, Contents());
        ModelProducer second = Produce(new SimClient(world, clientId + 1, ClusterSetup.BrokerPort), newest);
        Reach("an upload after the snapshot", () => ObjectCount > known);
        world.RunUntil(world.Scheduler.NowMs + (world.Rng.Below(2) * world.Rng.Below(MaxLaterMs)));

        Array.ForEach(machines, static machine => machine.KillProcess());
        Array.ForEach(machines, machine => machine.Disk.Change(tree => Replace(tree, snapshots[machine.Id])));
        if (world.Rng.Below(2) == 0)
        {
            second.IsDraining = true;
            UploadElsewhere(copied, new SimClient(world, clientId + 2, ClusterSetup.BrokerPort), newest);
        }

        ObjectEntry[] before = [.. store.Entries];
        Array.ForEach(machines, static machine => machine.Start());
        awaitProperty(TierProperties.CloneRefused, () =>
        {
            world.Violations.Require(
                store.Entries.SequenceEqual(before), TierProperties.CloneRefused, () => "the store has changed");
            return machines.Where(static machine => machine.Node?.TierStats()?.Blocked
                    ?.Contains("take-over", StringComparison.Ordinal) != true)
                .Select(static machine => $"node {machine.Id} names no other owner").FirstOrDefault();
        });
    }

    private static SimDisk.Tree CopyOf(SimDisk.Tree tree)
    {
        SimDisk.Tree copy = tree.Copy();
        foreach ((string path, SimFile file) in tree.Files)
        {
            byte[] bytes = new byte[file.Length];
            file.Read(bytes, 0);
            (copy.Files[path] = new SimFile()).Write(bytes, 0);
        }

        return copy;
    }

    private static void Replace(SimDisk.Tree tree, SimDisk.Tree snapshot)
    {
        tree.Files.Clear();
        snapshot.Files.ToList().ForEach(file => tree.Files.Add(file.Key, file.Value));
        tree.Directories.Clear();
        tree.Directories.UnionWith(snapshot.Directories);
    }

    private Dictionary<string, byte[]?> Contents() =>
        store.Entries.ToDictionary(static entry => entry.Key, entry => store[entry.Key]);

    private void Mount(Dictionary<string, byte[]?> contents)
    {
        store.Entries.ToList().ForEach(entry => store[entry.Key] = null);
        contents.ToList().ForEach(one => store[one.Key] = one.Value);
    }

    private void UploadElsewhere(Dictionary<string, byte[]?> copied, SimClient client, Func<MetadataImage?> newest)
    {
        (int count, Dictionary<string, byte[]?> original) = (ObjectCount, Contents());
        Mount(copied);
        Array.ForEach(machines, static machine => machine.Start());
        Produce(client, newest);
        Reach("more uploads than the original's", () => ObjectCount > count + (2 * ObjectsPerSegment));
        Array.ForEach(machines, static machine => machine.KillProcess());
        Mount(original);
    }

    private ModelProducer Produce(SimClient client, Func<MetadataImage?> newest)
    {
        int[] nodes = [.. machines.Select(static machine => machine.Id)];
        ModelProducer producer = new(
            client, new ClusterView(client, nodes), new ClientHistory(), new PartitionId(_topic.Name, 0), acks: -1,
            false);
        client.Start(async () =>
        {
            await new TierAdmin(client, _topic, nodes, newest).CreateAsync();
            await producer.RunAsync();
        });
        return producer;
    }

    // In steps of a millisecond, because the moment within an upload matters.
    private void Reach(string what, Func<bool> isReached)
    {
        long startMs = world.Scheduler.NowMs;
        for (long atMs = startMs; world.Violations.Found.Count == 0 && !isReached(); atMs++)
        {
            world.Violations.Require(atMs - startMs < LimitMs, TierProperties.Finishes, () => $"{what} is missing");
            world.RunUntil(atMs);
        }
    }
}
