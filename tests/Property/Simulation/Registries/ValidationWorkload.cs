using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.History;
using KRaftSharp.Protocol;
using KRaftSharp.Registry.Api;
using KRaftSharp.Server.SchemaRegistry;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.OwnClients;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Registries;

/// <summary>Producers use each version of a subject from the moment at which its registration is acknowledged, and mix
/// invalid records among the valid ones. The history checks their order, and that none is written twice.</summary>
internal sealed class ValidationWorkload : ClusterWorkload
{
    public const string NoInvalidRecord = "a validated topic has no invalid record";

    private const string Topic = "orders";
    private const string Invalid = "invalid";
    private const int Partitions = 2;

    private readonly List<OwnClient> _clients = [];
    private readonly List<int> _ids = [];
    private readonly string _mode;
    private int _versions;

    public ValidationWorkload(
        SimWorld world, IReadOnlyList<ClusterMachine> machines, Action<PartitionId, long> acknowledged, string mode)
        : base(world, machines, acknowledged)
    {
        (_mode, Observer) = (mode, new RegistrySteps(world.Steps));
        for (int i = 0; i < 2; i++)
        {
            SimClient machine = NewClient();
            _clients.Add(new Writer(machine, this));
            machine.Start(_clients[^1].RunAsync);
        }

        world.After(0, Register);
    }

    public override IReplicaObserver Observer { get; }

    public override void Drain()
    {
        base.Drain();
        _clients.ForEach(client => client.IsDraining = true);
    }

    public override IEnumerable<(string Property, string What)> Broken() =>
        from reading in History.Operations.Readings
        from record in reading.Records
        where record.Value.Contains(Invalid, StringComparison.Ordinal)
        select (NoInvalidRecord, $"{reading.Partition} has {record.Value}");

    protected override IEnumerable<string> PendingWork() =>
        _clients.Where(client => !client.IsDone).Select(client => client.State);

    private void Register()
    {
        if (Machines[Rng.Below(Machines.Count)] is { HasStarted: true } machine && !(IsDraining && _ids.Count > 0))
        {
            // The process's context receives the exceptions of this callback.
            LocalRegistry registry = machine.Node!.Part<RegistryPart>()!.Registry;
            string schema = $$"""{"type":"string","description":"{{++_versions}}"}""";
            World.Scheduler.Schedule(machine.Process!.Context, TimeSpan.Zero, async () =>
            {
                RegistryResponse response = await registry.Api.HandleAsync(new(
                    "POST", $"subjects/{Topic}-value/versions",
                    JsonSerializer.SerializeToUtf8Bytes(new { schemaType = "JSON", schema })));
                _ids.AddRange(response.Status == 200 ? [(int)JsonNode.Parse(response.Body)!["id"]!] : []);
            });
        }

        World.After(Rng.Between(50, 600), Register);
    }

    private sealed class Writer(SimClient machine, ValidationWorkload work) : OwnClient(machine)
    {
        private int _next;

        protected override async Task<bool> LiveAsync(SimConnector connector)
        {
            while (!await TryCreateAsync(connector) || work._ids.Count == 0)
            {
                await WaitAsync(0, 100);
            }

            await using KafkaProducer producer = NewProducer(connector, new() { BootstrapServers = work.Bootstrap });
            for (bool isLast = false; !isLast; await WaitAsync(0, 200))
            {
                isLast = IsDraining;
                for (int count = Rng.Between(1, 12); count > 0; count--)
                {
                    await SendAsync(producer);
                }
            }

            Doing = "closes";
            return true;
        }

        private async Task<bool> TryCreateAsync(SimConnector connector)
        {
            Doing = "creates the topic";
            await using KafkaAdmin admin = KafkaAdmin.Create(
                Quick(new AdminOptions { BootstrapServers = work.Bootstrap }), connector.Runtime);
            Dictionary<string, string> configs = new() { ["kraftsharp.schema.validation"] = work._mode };
            try
            {
                await admin.Topics.CreateAsync(new NewTopic(Topic) { Partitions = Partitions, Configs = configs });
                return true;
            }
            catch (KafkaException error)
            {
                return error.Code == ErrorCode.TopicAlreadyExists;
            }
        }

        private async Task SendAsync(KafkaProducer producer)
        {
            // A string without quotes is not JSON, and no registry gives the id 0.
            (int id, string json) = Rng.Below(16) switch
            {
                0 => (work._ids[^1], $"{Invalid} {Name}-{_next++}"),
                1 => (0, $"\"{Invalid} {Name}-{_next++}\""),
                _ => (work._ids[Rng.Below(2) == 0 ? ^1 : 0], $"\"{Name}-{_next++}\""),
            };
            byte[] header = new byte[5];
            BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(1), id);
            PartitionId partition = new(Topic, Rng.Below(Partitions));
            Sent sent = work.History.Operations.Send(Name, partition, json, Guarantees.All);
            ProducerRecord record = new()
            {
                Topic = Topic,
                Partition = partition.Partition,
                Value = Encoding.UTF8.GetBytes(json),
                Headers = [new("__value_schema_id", header)],
            };
            try
            {
                Doing = $"sends {json}";
                await producer.PostAsync(record, (where, error) => Conclude(sent, where, error));
            }
            catch (KafkaException error)
            {
                Say($"cannot send {json}: {error.Code}");
            }
        }

        private void Conclude(Sent sent, RecordMetadata where, KafkaException? error)
        {
            if (error is null)
            {
                sent.Acknowledge(where.Offset);
                work.Acknowledged(sent.Partition, where.Offset);
                return;
            }

            work.World.Violations.Require(
                error.Code == ErrorCode.RequestTimedOut || sent.Value.Contains(Invalid, StringComparison.Ordinal),
                "a valid record is never refused", () => $"{sent.Value}: {error.Code}, {error.Message}");
        }
    }
}
