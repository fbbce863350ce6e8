using System.Text.Json;
using System.Text.Json.Nodes;
using KRaftSharp.Registry;
using KRaftSharp.Registry.Api;
using KRaftSharp.Registry.Storage;
using KRaftSharp.Server.SchemaRegistry;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Registries;

/// <summary>Registers and deletes schemas through all nodes at the same moments, and checks every response.</summary>
internal sealed class RegistryWorkload : ClusterWorkload
{
    public const string OneSchemaPerId = "no id is given to two schemas";

    private readonly RegistrySimulation _options;
    private readonly RegistrySteps _steps;
    private readonly Session?[] _sessions;
    private readonly Dictionary<int, string> _schemas = [];
    private readonly HashSet<(string Subject, int Version, int Id)> _kept = [];
    private int _requests;

    public RegistryWorkload(SimWorld world, IReadOnlyList<ClusterMachine> machines, RegistrySimulation options)
        : base(world, machines, (_, _) => { })
    {
        (_options, _steps, _sessions) = (options, new RegistrySteps(world.Steps), new Session?[machines.Count]);
        world.After(0, Tick);
    }

    public override IReplicaObserver Observer => _steps;

    public int AcknowledgedCount => _kept.Count;

    public override IEnumerable<(string Property, string What)> Broken() =>
        from same in _kept.GroupBy(one => _schemas[one.Id], one => one.Id)
        where same.Distinct().Count() > 1
        select ("a schema keeps its id", $"{same.Key} has the ids {string.Join(", ", same)}");

    protected override IEnumerable<string> PendingWork() =>
        from machine in Machines
        where _sessions[machine.Id] is not { IsBusy: false } session || session.VerifiedCount != _kept.Count
        select $"node {machine.Id} does not list all acknowledged schemas";

    /// <summary>Returns the JSON of a response, or null after a timeout. Any other error is a violation.</summary>
    private async Task<JsonNode?> SendAsync(Session session, string method, string path, string? schema = null)
    {
        RegistryResponse response = await session.Registry.HandleAsync(
            new(method, path, JsonSerializer.SerializeToUtf8Bytes(new { schema })));
        JsonNode json = JsonNode.Parse(response.Body)!;
        World.Violations.Require(
            response.Status == 200 || (int?)json["error_code"] == 50002,
            "a node sees its writes, and applies each once",
            () => $"{method} {path}: {json}");
        return response.Status == 200 ? json : null;
    }

    private void Tick()
    {
        foreach (ClusterMachine machine in Machines.Where(machine => machine.HasStarted))
        {
            SimProcess process = machine.Process!;
            if (_sessions[machine.Id] is not { } session || session.Life != process.Life)
            {
                ISchemaLog log = _steps.Watch(
                    new SchemaTopicLog(machine.Node!, () => true), machine.Id, _options.AppendsAnywhere);
                session = _sessions[machine.Id] = new Session(process.Life, new RegistryNode(
                    log, new("cluster"), process.Time, (_, reason) => World.Violations.Add("no code fails", reason)));
            }

            if (!session.IsBusy && session.VerifiedCount != _kept.Count)
            {
                session.IsBusy = true;

                // The process's context receives the exceptions of this callback.
                World.Scheduler.Schedule(process.Context, TimeSpan.Zero, async () =>
                {
                    await (IsDraining ? VerifyAsync(session) : Task.WhenAll(WriteAsync(session), WriteAsync(session)));
                    session.IsBusy = false;
                });
            }
        }

        World.After(Rng.Between(50, 600), Tick);
    }

    private async Task WriteAsync(Session session)
    {
        int number = ++_requests;
        bool deletes = Rng.Below(5) == 0;
        string subject = deletes ? $"deleted-{number}" : $"kept-{Rng.Below(8)}";
        string schema = $$"""{"type":"int","n":{{(deletes ? -number : number / 3)}}}""";
        long start = World.Scheduler.NowMs;
        JsonNode? registered = await SendAsync(session, "POST", $"subjects/{subject}/versions", schema);
        _options.OnRegistration?.Invoke(World.Scheduler.NowMs - start);
        if (registered is null)
        {
            return;
        }

        (int version, int id) = ((int)registered["version"]!, Observe(registered, schema));
        if (!deletes)
        {
            _kept.Add((subject, version, id));
            if (await SendAsync(session, "GET", $"subjects/{subject}/versions/{version}") is { } read)
            {
                Observe(read, schema);
            }
        }
        else if (await SendAsync(session, "DELETE", $"subjects/{subject}") is not null)
        {
            await SendAsync(session, "DELETE", $"subjects/{subject}?permanent=true");
        }
    }

    private async Task VerifyAsync(Session session)
    {
        if (await SendAsync(session, "GET", "schemas") is JsonArray all && _kept.IsSubsetOf(
            [.. all.Select(one => ($"{one!["subject"]}", (int)one["version"]!, Observe(one, $"{one["schema"]}")))]))
        {
            session.VerifiedCount = _kept.Count;
        }
    }

    private int Observe(JsonNode response, string schema)
    {
        int id = (int)response["id"]!;
        World.Violations.Require(
            _schemas.TryAdd(id, schema) || _schemas[id] == schema, OneSchemaPerId,
            () => $"{id} is {_schemas[id]} and {schema}");
        return id;
    }

    private sealed record Session(int Life, RegistryNode Registry)
    {
        public bool IsBusy { get; set; }

        public int VerifiedCount { get; set; } = -1;
    }
}
