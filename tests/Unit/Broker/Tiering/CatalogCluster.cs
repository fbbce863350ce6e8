using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Remote;
using KRaftSharp.Quorum;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Tests.Unit.Broker.Config;
using KRaftSharp.Tests.Unit.Client;
using KRaftSharp.Tiering.Catalog;

namespace KRaftSharp.Tests.Unit.Broker.Tiering;

/// <summary>Catalogs on the connections of a <see cref="ManualCluster"/>, whose nodes have no tiering.</summary>
internal sealed class CatalogCluster
{
    public const string Prefix = "rlmm.config.remote.log.metadata.";
    public const string OnePartition = Prefix + "topic.num.partitions=1";

    private const int StepMs = 10;

    private readonly ManualTime _time = new();

    public ManualCluster Cluster { get; } = new();

    public RecordingLoggers Log { get; } = new();

    /// <summary>The catalog's topic in the controller's metadata, or null.</summary>
    public TopicImage? Topic =>
        Cluster.Nodes[0].Image.Topics.TryGet(TopicNames.RemoteLogMetadata, out TopicImage? topic) ? topic : null;

    /// <param name="changes">Configs in the form of <see cref="TestConfigs"/>.</param>
    public RemoteCatalog Start(int node, string changes = OnePartition)
    {
        RemoteCatalog catalog = new(new CatalogServices
        {
            BrokerId = node,
            Options = CatalogOptions.From(TestConfigs.Parse(changes)),
            Peers = Cluster.Nodes[node].Peers,
            Storage = Cluster.Disks[node],
            Directory = "/a",
            Time = _time,
            Logger = Log,
            Conditions = ConditionLog.NewBoard(_time, Log),
            OnFatalError = error => Cluster.Post(_ => throw error, null),
        });
        Cluster.Run(() => Cluster.Nodes[node].Subscribe(catalog));
        return catalog;
    }

    /// <summary>Starts a catalog, and returns it when it has read everything.</summary>
    public RemoteCatalog Load(int node, string changes = OnePartition)
    {
        RemoteCatalog catalog = Start(node, changes);
        Finish(() => catalog.CatchUpAllAsync(default));
        return catalog;
    }

    public bool Record(RemoteCatalog catalog, RemoteSegment segment)
    {
        Task<bool>? recorded = null;
        Finish(() => recorded = catalog.RecordAsync(segment, default));
        return recorded!.GetAwaiter().GetResult();
    }

    /// <summary>Records the start and the end of a copy.</summary>
    public void Copy(RemoteCatalog catalog, RemoteSegment segment) =>
        Assert.True(Record(catalog, segment.In(RemoteSegmentState.CopyStarted)) && Record(catalog, segment));

    public void Finish(Func<Task> call)
    {
        Task? started = null;
        Cluster.Run(() => started = call());
        AdvanceUntil(() => started!.IsCompleted);
        started!.GetAwaiter().GetResult();
    }

    public void AdvanceUntil(Func<bool> condition) => Cluster.AdvanceUntil(() =>
    {
        Cluster.Run(() => _time.Advance(StepMs));
        return condition();
    });
}
