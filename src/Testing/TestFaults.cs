using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Testing.Faults;

namespace KRaftSharp.Testing;

/// <summary>Injects faults into client requests. Requests between nodes are not affected.</summary>
/// <remarks>The oldest matching rule applies to a request. Dispose a method's result to remove its rule early.
/// Thread-safe.</remarks>
public sealed class TestFaults
{
    private readonly Lock _gate = new();
    private readonly List<Entry> _rules = [];
    private int _injectedCount;

    internal TestFaults()
    {
    }

    /// <summary>An alias of <see cref="InjectedCount"/>.</summary>
    public int Met => InjectedCount;

    /// <summary>The number of requests that have matched a rule.</summary>
    public int InjectedCount => Volatile.Read(ref _injectedCount);

    /// <summary>Rejects the next requests of an API with an error, without executing them.</summary>
    /// <param name="times">The number of requests to reject. Default: all.</param>
    /// <param name="nodeId">The target node; null for all nodes.</param>
    public IDisposable Fail(ApiKey api, ErrorCode error, int times = int.MaxValue, int? nodeId = null) =>
        Add(new FaultRule(api, nodeId, Error: error), times);

    /// <summary>Delays the next requests of an API, measured on the cluster's clock.</summary>
    public IDisposable Delay(ApiKey api, TimeSpan by, int times = int.MaxValue, int? nodeId = null) =>
        Add(new FaultRule(api, nodeId, Delay: by), times);

    /// <summary>Closes the connection instead of executing the next requests of an API.</summary>
    public IDisposable DropRequest(ApiKey api, int times = 1, int? nodeId = null) =>
        Add(new FaultRule(api, nodeId, Drop: true), times);

    /// <summary>An alias of <see cref="DropResponse"/>.</summary>
    public IDisposable DropAnswer(ApiKey api, int times = 1, int? nodeId = null) => DropResponse(api, times, nodeId);

    /// <summary>Executes the next requests of an API, then closes the connection before the response.</summary>
    public IDisposable DropResponse(ApiKey api, int times = 1, int? nodeId = null) =>
        Add(new FaultRule(api, nodeId, Drop: true, IsExecuted: true), times);

    /// <summary>Removes all rules.</summary>
    public void Clear()
    {
        lock (_gate)
        {
            _rules.Clear();
        }
    }

    /// <summary>Handles a request and applies the first matching rule.</summary>
    internal ValueTask<IApiMessage?> InterceptAsync(
        int nodeId, TimeProvider time, RequestContext context, IApiMessage request, IRequestHandler handler)
    {
        bool isOfNode = context.ClientId.StartsWith("node-", StringComparison.Ordinal);
        return isOfNode || Take(nodeId, request.Key) is not { } rule
            ? handler.HandleAsync(context, request)
            : ApplyRuleAsync(rule, time, context, request, handler);
    }

    private static async ValueTask<IApiMessage?> ApplyRuleAsync(
        FaultRule rule, TimeProvider time, RequestContext context, IApiMessage request, IRequestHandler handler)
    {
        if (rule.Delay > TimeSpan.Zero)
        {
            await Task.Delay(rule.Delay, time);
        }

        if (rule.Error is { } error)
        {
            return ErrorResponses.Create(request, error, version: context.Version);
        }

        if (rule.Drop && !rule.IsExecuted)
        {
            context.CloseConnection();
            return null;
        }

        IApiMessage? response = await handler.HandleAsync(context, request);
        if (rule.Drop)
        {
            context.CloseConnection();
        }

        return response;
    }

    private Handle Add(FaultRule rule, int times)
    {
        Entry entry = new(rule, times);
        lock (_gate)
        {
            _rules.Add(entry);
        }

        return new Handle(this, entry);
    }

    private FaultRule? Take(int nodeId, ApiKey api)
    {
        lock (_gate)
        {
            Entry? entry = _rules.Find(
                entry => entry.Rule.Api == api && (entry.Rule.NodeId is null || entry.Rule.NodeId == nodeId));
            if (entry is null)
            {
                return null;
            }

            if (--entry.Left == 0)
            {
                _rules.Remove(entry);
            }

            _injectedCount++;
            return entry.Rule;
        }
    }

    private sealed class Entry(FaultRule rule, int times)
    {
        public FaultRule Rule => rule;

        public int Left { get; set; } = times;
    }

    private sealed class Handle(TestFaults faults, Entry entry) : IDisposable
    {
        public void Dispose()
        {
            lock (faults._gate)
            {
                faults._rules.Remove(entry);
            }
        }
    }
}
