using System.Text.Json;
using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Peers;

/// <summary>Remembers the ids of the newest changes, so that a request that arrives twice acts once. Thread-safe.
/// </summary>
/// <remarks>If a reused connection is reset before a response, a browser sends its request again by itself, also a
/// POST. A load balancer can give that copy to another node, and the first one may be dead by then. So a node tells the
/// id to all others before it begins the change. One that does not respond in time does not hold up the change, because
/// the console must work during an outage.</remarks>
internal sealed class RequestIds(KafkaNode node, TimeProvider time)
{
    private const int MaxIds = 10_000;
    private const int GuidBytes = 16;
    private const string Known = "known";

    // A node can be told twice about one request, if it has the address of a lost broker that is still registered. So
    // each id comes with the process that has got the request, and only an id from another process is a copy.
    private readonly Guid _process = Guid.NewGuid();
    private readonly NodeCalls _calls = new(node, time);
    private readonly Lock _lock = new();
    private readonly Dictionary<Guid, Guid> _owners = [];
    private readonly Queue<Guid> _byAge = [];

    /// <summary>Returns false if this node or another one has had the id before.</summary>
    public async Task<bool> TryClaimAsync(Guid id)
    {
        if (Add(id, _process) is not null)
        {
            return false;
        }

        byte[] claim = [.. id.ToByteArray(bigEndian: true), .. _process.ToByteArray(bigEndian: true)];
        (bool HasResponded, string? Report)[] responses = await Task.WhenAll(
            from other in _calls.Nodes
            where other != node.Config.NodeId
            select _calls.AskAsync(
                other, "request-ids", OwnMessages.RequestId, claim, AdminJson.Default.String, NodeCalls.ShortPatience));
        await node.Environment.OtherThread;
        return !responses.Any(response => response.Report == Known);
    }

    /// <summary>Serves <see cref="OwnMessages.RequestId"/>.</summary>
    public byte[]? Respond(byte[] claim)
    {
        if (claim.Length != 2 * GuidBytes)
        {
            return null;
        }

        Guid id = new(claim.AsSpan(0, GuidBytes), bigEndian: true);
        Guid process = new(claim.AsSpan(GuidBytes), bigEndian: true);
        return Add(id, process) is { } owner && owner != process
            ? JsonSerializer.SerializeToUtf8Bytes(Known, AdminJson.Default.String)
            : null;
    }

    /// <summary>Returns the process that has claimed the id before, or null if the id is new.</summary>
    private Guid? Add(Guid id, Guid process)
    {
        lock (_lock)
        {
            if (!_owners.TryAdd(id, process))
            {
                return _owners[id];
            }

            _byAge.Enqueue(id);
            if (_byAge.Count > MaxIds)
            {
                _owners.Remove(_byAge.Dequeue());
            }

            return null;
        }
    }
}
