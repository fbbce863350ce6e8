using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Client.Sharing;
using KRaftSharp.History;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Coordinators;
using KRaftSharp.Tests.Property.Simulation.Transactions;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Shares;

/// <summary>The producers of a topic and a share group that consumes it.</summary>
internal sealed class ShareClients : ClusterWorkload
{
    private const string Input = "in";
    private const string Group = "shared";
    private const int Partitions = 3;
    private const sbyte GroupResource = 32;
    private const int SmallestWindow = 100;

    private readonly ShareLedger _ledger;
    private readonly ShareLogChecker _log;
    private readonly CoordinatorAdmin _admin;
    private readonly List<ShareMember> _members = [];
    private TransactionalProducer? _transactional;

    public ShareClients(
        SimWorld world, IReadOnlyList<ClusterMachine> machines, Action<PartitionId, long> acknowledged)
        : base(world, machines, acknowledged)
    {
        _ledger = new ShareLedger(world.Violations) { IsCalm = IsCalm, NowMs = () => world.Scheduler.NowMs };
        _log = new ShareLogChecker(world.Violations);
        Observer = new ShareProbe(_log);
        SimClient client = NewClient();
        ClusterView view = new(client, NodeIds);
        _admin = new CoordinatorAdmin(
            client, view, new SortedDictionary<string, int> { [Input] = Partitions },
            () => client.Start(() => BeginAsync(client, view)));
        client.Start(_admin.RunAsync);
    }

    public bool ForgetsAcceptance { get; init; }

    /// <summary>Adds transactions that are larger than the group's window of locks, and hides aborted ones.</summary>
    public bool HasTransactions { get; init; }

    public override IReplicaObserver Observer { get; }

    private static IEnumerable<PartitionId> Inputs =>
        Enumerable.Range(0, Partitions).Select(index => new PartitionId(Input, index));

    public override void Drain()
    {
        base.Drain();
        _admin.IsDraining = true;
        _transactional?.IsDraining = true;
        _members.ForEach(member => member.IsDraining = true);
    }

    /// <summary>Checks that each processed record was accepted by a member, and that finished records stay
    /// finished.</summary>
    public override IEnumerable<(string Property, string What)> Broken()
    {
        Uuid topicId = TopicId()!.Value;
        foreach (PartitionId partition in Inputs)
        {
            for (long offset = 0; offset < EndOf(partition); offset++)
            {
                if (_log.StateOf(topicId, partition.Partition, offset) == RecordState.Acknowledged
                    && !_ledger.WasAccepted(partition, offset))
                {
                    yield return ("each record of the input is processed", $"nobody accepted {partition} {offset}");
                }
            }
        }

        foreach ((PartitionId partition, long offset) in _ledger.AllEnded)
        {
            if (offset >= _log.EndedTo(topicId, partition.Partition))
            {
                yield return ("what a member was told has ended has", $"{partition} offset {offset}");
            }
        }
    }

    protected override IEnumerable<string> PendingWork()
    {
        if (!_admin.IsDone || _members.Count == 0)
        {
            yield return "admin";
            yield break;
        }

        if (_transactional is { IsDone: false })
        {
            yield return _transactional.State;
        }

        foreach (PartitionId partition in Inputs)
        {
            long ended = TopicId() is { } id ? _log.EndedTo(id, partition.Partition) : -1;
            if (ended < EndOf(partition))
            {
                yield return $"{partition} ends at {EndOf(partition)}, the group has done what is before {ended}; "
                    + string.Join(", ", _members.Select(member => member.State));
            }
        }
    }

    private bool IsCalm() => World.Struck.Count == 0 && Machines[0].Image is { } image
        && image.Topics.TryGet(Input, out TopicImage? topic)
        && topic.Partitions.Values.All(partition => partition.LeaderEpoch == 0);

    private Uuid? TopicId() => Machines.Select(machine => machine.Image?.Topics)
        .Select(topics => topics is not null && topics.TryGet(Input, out TopicImage? topic) ? topic.Id : (Uuid?)null)
        .FirstOrDefault(id => id is not null);

    /// <summary>Configures the group to start at the earliest offset, then starts the clients.</summary>
    private async Task BeginAsync(SimClient admin, ClusterView view)
    {
        var request = new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                new IncrementalAlterConfigsRequest.AlterConfigsResource
                {
                    ResourceType = GroupResource,
                    ResourceName = Group,
                    Configs =
                    [
                        new IncrementalAlterConfigsRequest.AlterableConfig
                        {
                            Name = "share.auto.offset.reset",
                            Value = "earliest",
                        },
                    ],
                },
            ],
        };
        if (HasTransactions)
        {
            request.Resources[0].Configs.AddRange([
                new() { Name = "share.isolation.level", Value = "read_committed" },
                new() { Name = "share.partition.max.record.locks", Value = $"{SmallestWindow}" },
            ]);
        }

        while (await admin.CallAsync(view.AnyNode(), request, IncrementalAlterConfigsRequest.HighestVersion, "configs")
            is not IncrementalAlterConfigsResponse { Responses: [{ ErrorCode: ErrorCode.None }] })
        {
            await admin.WaitAsync(50, 300);
        }

        // Every broker must have the config before a member joins.
        while (Machines.Any(machine => machine.Image?.Configs.For(new ConfigResource(
            ConfigResourceType.Group, Group)).Count is null or 0))
        {
            await admin.WaitAsync(50, 300);
        }

        StartProducers(Inputs);
        if (HasTransactions)
        {
            StartTransactions();
        }

        int count = Rng.Between(2, 4);
        for (int i = 0; i < count; i++)
        {
            SimClient client = NewClient();
            ShareMember member = new(client, History, _ledger, Input, Options())
            {
                IsDraining = IsDraining,
                ForgetsAcceptance = ForgetsAcceptance,
            };
            _members.Add(member);
            client.Start(member.RunAsync);
        }
    }

    private void StartTransactions()
    {
        SimClient client = NewClient(out ClusterView view);
        TransactionSession session = new(client, view, History, "large", isV2: true, static (_, _, _) => { });
        _transactional = new TransactionalProducer(client, session, [Inputs.First()])
        {
            IsDraining = IsDraining,
            MaxRecords = SmallestWindow,
        };
        client.Start(_transactional.RunAsync);
    }

    private ShareConsumerOptions Options() => new()
    {
        BootstrapServers = Bootstrap,
        GroupId = Group,
        AcknowledgementMode = AcknowledgementMode.Explicit,
        AcquireMode = Rng.Below(2) == 0 ? ShareAcquireMode.BatchOptimized : ShareAcquireMode.RecordLimit,
        MaxPollRecords = Rng.Between(1, 10) * (HasTransactions ? 10 : 1),
        RequestTimeout = TimeSpan.FromSeconds(3),
        ApiTimeout = TimeSpan.FromSeconds(4),
        FetchMaxWait = TimeSpan.FromMilliseconds(60),
    };
}
