using System.Collections.Concurrent;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Faults;
using KRaftSharp.Testing.Faults;
using KRaftSharp.Testing.Waiting;

namespace KRaftSharp.Testing;

/// <summary>Injects faults into client requests. Requests between nodes are not affected.</summary>
/// <remarks>The oldest matching fault applies to a request. A selector that is left out selects all; a
/// <c>TestTopic</c> or <c>TestGroup</c> can stand for its name. Dispose a method's result to heal the fault.
/// Thread-safe.</remarks>
public sealed class TestFaults
{
    private readonly ConcurrentQueue<TestFault> _aimed = new();
    private readonly Deadline _deadline;
    private readonly string _plainClientId;

    /// <param name="plainClientId">The client id of the cluster's <c>ProduceAsync</c> and <c>ReadAllAsync</c>. Only the
    /// faults that select an API, such as <c>Fail</c>, apply to its requests.</param>
    internal TestFaults(Deadline deadline, string plainClientId) =>
        (_deadline, _plainClientId) = (deadline, plainClientId);

    /// <summary>The number of requests that have matched any fault.</summary>
    public int InjectedCount => (int)Math.Min(List.Hits, int.MaxValue);

    internal FaultList List { get; } = new();

    internal SeenClients Seen { get; } = new();

    internal IEnumerable<TestFault> InForce => _aimed.Where(static fault => !fault.IsHealed);

    /// <summary>Refuses writes. The other partitions of the same request are written.</summary>
    /// <param name="times">The number of requests to refuse. Default: all.</param>
    public TestFault RefuseWrites(
        string? topic = null, int? partition = null, string? clientId = null, int? times = null,
        RefusalCause cause = RefusalCause.Policy) => Inject(
        new(FaultKind.RefuseWrites.Name, topic, partition, null, clientId, times, FaultKind.Causes[(int)cause].Name));

    /// <summary>Keeps writes waiting until the fault is healed. The later requests of their connections wait too.
    /// </summary>
    public TestFault HoldWrites(string? topic = null, int? partition = null, string? clientId = null) =>
        Inject(new(FaultKind.HoldWrites.Name, topic, partition, Client: clientId));

    /// <summary>Stores a write, and closes the connection before its acknowledgement. A producer without idempotence
    /// then writes it twice.</summary>
    public TestFault LoseAcknowledgement(
        string? topic = null, int? partition = null, string? clientId = null, int times = 1) =>
        Inject(new(FaultKind.LoseAcknowledgement.Name, topic, partition, null, clientId, times));

    /// <summary>Refuses the fetches of consumers, as for a missing permission.</summary>
    public TestFault RefuseReads(
        string? topic = null, int? partition = null, string? clientId = null, int? times = null) =>
        Inject(new(FaultKind.RefuseReads.Name, topic, partition, null, clientId, times));

    /// <summary>Refuses the commits of offsets, as for a missing permission.</summary>
    public TestFault RefuseCommits(string? group = null, string? clientId = null, int? times = null) =>
        Inject(new(FaultKind.RefuseCommits.Name, Group: group, Client: clientId, Times: times));

    /// <summary>Keeps the commits of offsets waiting until the fault is healed. Meanwhile a test can see what the
    /// application has done before its commit.</summary>
    public TestFault HoldCommits(string? group = null, string? clientId = null) =>
        Inject(new(FaultKind.HoldCommits.Name, Group: group, Client: clientId));

    /// <summary>Stores a commit of offsets, and closes the connection before its acknowledgement.</summary>
    public TestFault LoseCommitAcknowledgement(string? group = null, string? clientId = null, int times = 1) =>
        Inject(new(FaultKind.LoseCommitAcknowledgement.Name, Group: group, Client: clientId, Times: times));

    /// <summary>Closes each connection of a client at its next request, also those that it opens later.</summary>
    public TestFault CutOff(string? clientId = null) => Inject(new(FaultKind.CutClient.Name, Client: clientId));

    /// <summary>Rejects the next requests of an API with an error, without executing them.</summary>
    /// <param name="times">The number of requests to reject. Default: all.</param>
    /// <param name="nodeId">The target node; null for all nodes.</param>
    /// <exception cref="ArgumentException">No client could see that error.</exception>
    public IDisposable Fail(ApiKey api, ErrorCode error, int times = int.MaxValue, int? nodeId = null)
    {
        ClientApis.RequireError(api, error);
        return Add(new(FaultEffect.Refuse) { Error = error }, api, times, nodeId);
    }

    /// <summary>Delays the next requests of an API, measured on the cluster's clock.</summary>
    public IDisposable Delay(ApiKey api, TimeSpan by, int times = int.MaxValue, int? nodeId = null) =>
        Add(new(FaultEffect.Delay) { Delay = by }, api, times, nodeId);

    /// <summary>Closes the connection instead of executing the next requests of an API.</summary>
    public IDisposable DropRequest(ApiKey api, int times = 1, int? nodeId = null) =>
        Add(new(FaultEffect.DropRequest), api, times, nodeId);

    /// <summary>Executes the next requests of an API, then closes the connection before the response.</summary>
    public IDisposable DropResponse(ApiKey api, int times = 1, int? nodeId = null) =>
        Add(new(FaultEffect.DropResponse), api, times, nodeId);

    /// <summary>Heals all faults.</summary>
    public void Clear()
    {
        foreach (MemoryFault fault in List.Faults)
        {
            List.Heal(fault);
        }
    }

    /// <summary>Heals all faults, and returns the failures of those that never hit.</summary>
    internal Exception[] End()
    {
        Clear();
        return [.. _aimed.Select(static fault => fault.End()).OfType<Exception>()];
    }

    /// <summary>Adds a fault that need not hit any request. Unlike with a <c>TestFault</c>, disposing it never
    /// throws.</summary>
    internal IDisposable Add(FaultRule rule) => new Handle(List, List.Add(rule));

    private TestFault Inject(FaultSpec spec)
    {
        MemoryFault added = List.Add(spec.ToRule() with { SparedClient = _plainClientId });
        TestFault fault = new(added, $"{spec}", List, Seen, _deadline);
        _aimed.Enqueue(fault);
        return fault;
    }

    private IDisposable Add(FaultRule rule, ApiKey api, int times, int? nodeId)
    {
        ClientApis.Require(api);
        return Add(rule with { Api = api, Node = nodeId, Times = times < 0 ? long.MaxValue : times });
    }

    private sealed class Handle(FaultList list, MemoryFault fault) : IDisposable
    {
        public void Dispose() => list.Heal(fault);
    }
}
