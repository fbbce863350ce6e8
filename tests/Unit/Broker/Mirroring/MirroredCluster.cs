using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Unit.Broker.Mirroring;

/// <summary>A <see cref="ManualCluster"/> with the mirror "old" of a <see cref="ScriptedSource"/>. Its operations run
/// on the dedicated controller.</summary>
internal sealed class MirroredCluster
{
    public const string Name = "old";

    public MirroredCluster(params string[] configs)
    {
        Cluster = new ManualCluster(["min.insync.replicas=2", "log.retention.check.interval.ms=1000", .. configs]);
        Cluster.MirrorSource = Source = new ScriptedSource(Cluster.Time);
        MirrorDefinition mirror = new(Name, new Uuid(1, 1), "source:9092", Source.ClusterId);
        Run(mirrors => mirrors.Store.CreateAsync(mirror with { SourceFoundedMs = Source.FoundedMs }, Login));
    }

    /// <summary>Longer than one config value.</summary>
    public static byte[] Login => [.. Enumerable.Range(0, 60_000).Select(index => (byte)(index % 251))];

    public ManualCluster Cluster { get; }

    public ScriptedSource Source { get; }

    public MirroredTopicStatus Status => Assert.Single(Get(mirrors => mirrors.DescribeAsync(Name)));

    /// <summary>Creates the copy of "orders", with broker 1 as its leader.</summary>
    public MirroredCluster Start(params (string Name, string Value)[] configs)
    {
        CreateTopicsRequest.CreatableTopic topic = NewOrders(configs);
        Run(mirrors => mirrors.Store.CreateTopicsAsync(new CopyOwner(Name), [(topic, Source.TopicId!.Value)]));
        Cluster.Advance(2500);
        return this;
    }

    public static CreateTopicsRequest.CreatableTopic NewOrders(params (string Name, string Value)[] configs)
    {
        CreateTopicsRequest.CreatableTopic topic = PeerMessages.NewTopic(Orders.Name, -1, -1, configs);
        topic.Assignments.Add(new() { BrokerIds = [1, 2, 3] });
        return topic;
    }

    public void CatchUp(params int[] brokers) => Cluster.AdvanceUntil(() =>
        Array.TrueForAll(brokers is [] ? [1, 2, 3] : brokers, broker =>
            Cluster.Log(broker).HighWatermark == Source.End && Cluster.Log(broker).LogStartOffset == Source.Start));

    public MirroredTopicStatus WaitFor(MirrorState state)
    {
        for (int waitedMs = 0; Status.State != state && waitedMs < 30_000; waitedMs += 500)
        {
            Cluster.Advance(500);
        }

        Assert.Equal(state, Status.State);
        return Status;
    }

    public IReadOnlyList<string> Promote(Func<Task>? sync = null) =>
        Get(mirrors => mirrors.PromoteAsync(Name, _ => true, sync ?? (() => Task.CompletedTask), 3000));

    public SwitchResult Failover() => Get(mirrors => mirrors.FailoverAsync(Name, _ => true, 3000));

    public T Get<T>(Func<MirrorOperations, Task<T>> operation)
    {
        T result = default!;
        Run(async mirrors => result = await operation(mirrors));
        return result;
    }

    public void Run(Func<MirrorOperations, Task> operation)
    {
        Task task = Task.CompletedTask;
        Cluster.Run(() => task = operation(Cluster.Nodes[0].Mirrors()));
        Cluster.AdvanceUntil(() => task.IsCompleted);
        task.GetAwaiter().GetResult();
    }
}
