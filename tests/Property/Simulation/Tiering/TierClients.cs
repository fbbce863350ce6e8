using KRaftSharp.History;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Transactions;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Tiering;

/// <summary>The administrator, the producers and the reader of one tiered topic.</summary>
internal sealed class TierClients
{
    public const int MachineCount = 4;

    private const int LongestPauseMs = 120;

    private readonly TieredTopic _topic;
    private readonly ClientHistory _history = new();
    private readonly SimClient _reading;
    private readonly TierAdmin _admin;
    private readonly ModelProducer _producer;
    private readonly TransactionalProducer? _transactions;

    /// <param name="firstId">The id of the first of the clients' machines.</param>
    public TierClients(SimWorld world, TieredTopic topic, int firstId, Func<MetadataImage?> newest)
    {
        _topic = topic;
        int[] nodes = [.. Enumerable.Range(0, world.Scenario.NodeCount)];
        SimClient[] clients = [.. Enumerable.Range(firstId, MachineCount)
            .Select(id => new SimClient(world, id, ClusterSetup.BrokerPort))];
        PartitionId partition = new(topic.Name, 0);
        _admin = new TierAdmin(clients[0], topic, nodes, newest)
        {
            DeleteAtMs = topic.IsSwitched ? world.Rng.Between(3000, 25_000) : int.MaxValue,
        };
        _reading = clients[1];
        Reader = new TierReader(_reading, topic);
        _producer = new ModelProducer(
            clients[2], new ClusterView(clients[2], nodes), _history, partition, acks: -1, IsIdempotent)
        {
            LongestPauseMs = LongestPauseMs,
        };
        if (IsIdempotent)
        {
            TransactionSession session = new(
                clients[3], new ClusterView(clients[3], nodes), _history, topic.Name, isV2: true, (_, _, _) => { });
            _transactions = new TransactionalProducer(clients[3], session, [partition]);
        }

        clients[0].Start(async () =>
        {
            await _admin.CreateAsync();
            _reading.Start(Reader.RunAsync);
            clients[2].Start(_producer.RunAsync);
            clients[3].Start(() => _transactions?.RunAsync() ?? Task.CompletedTask);
            await _admin.RunAsync();
        });
    }

    public TierReader Reader { get; }

    /// <summary>Describes an unfinished client; null if all are done.</summary>
    public string? Waiting => this switch
    {
        { _admin.IsCreated: false } => $"{_topic} is not created",
        { _topic.IsDeleted: true } => null,
        { _producer.IsDone: false } => _producer.State,
        { _transactions.IsDone: false } => _transactions.State,
        _ => null,
    };

    // A producer's sequence does not survive the loss of its batches.
    private bool IsIdempotent => !_topic.IsUnclean && !_topic.MayLoseItsStart;

    public void Drain()
    {
        _admin.IsStopping = Reader.IsStopping = _producer.IsDraining = true;
        _transactions?.IsDraining = true;
    }

    public void ReadAll() => _reading.Start(Reader.ReadAllAsync);

    /// <summary>Compares the final reading with the acknowledgements and the retention.</summary>
    public IEnumerable<(string Property, string What)> Broken(long logStart)
    {
        Dictionary<long, string> values = Reader.All!.SelectMany(batch => batch.Records).ToDictionary();
        foreach (Sent sent in _history.Operations.Sent.Where(sent => !_topic.IsUnclean && sent.Offset >= logStart))
        {
            if (values.GetValueOrDefault(sent.Offset!.Value) is var found && found != sent.Value)
            {
                yield return (TierProperties.NothingLost, $"{sent} reads as {found ?? "nothing"}");
            }
        }

        if (IsIdempotent && values.Values.CountBy(value => value).FirstOrDefault(one => one.Value > 1).Key is { } twice)
        {
            yield return (TierProperties.NothingLost, $"{_topic} has {twice} twice");
        }

        // The size of a part of a segment is an estimate.
        int bytes = Reader.All!.Sum(batch => batch.SizeBytes);
        bool mayStartHere = _topic.IsSwitched || logStart <= _topic.TrimmedTo
            || (_topic.RetentionBytes >= 0 && (_topic.IsUnclean || bytes >= _topic.RetentionBytes * 0.9));
        if (!mayStartHere)
        {
            yield return (TierProperties.Retention, $"{_topic} starts at {logStart} and keeps {bytes} bytes");
        }

        foreach (string anomaly in _history.Anomalies)
        {
            yield return ("what a client sees", anomaly);
        }
    }
}
