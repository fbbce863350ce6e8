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
    private const string Known = "known";

    private readonly NodeCalls _calls = new(node, time);
    private readonly Lock _lock = new();
    private readonly HashSet<Guid> _ids = [];
    private readonly Queue<Guid> _byAge = [];

    /// <summary>Returns false if this node or another one has had the id before.</summary>
    public async Task<bool> TryClaimAsync(Guid id)
    {
        if (!TryAdd(id))
        {
            return false;
        }

        (bool HasResponded, string? Report)[] responses = await Task.WhenAll(
            from other in _calls.Nodes
            where other != node.Config.NodeId
            select _calls.AskAsync(
                other, "request-ids", OwnMessages.RequestId, id.ToByteArray(bigEndian: true), AdminJson.Default.String,
                NodeCalls.ShortPatience));
        await node.Environment.OtherThread;
        return !responses.Any(response => response.Report == Known);
    }

    /// <summary>Serves <see cref="OwnMessages.RequestId"/>.</summary>
    public byte[]? Respond(byte[] id) => id.Length == 16 && !TryAdd(new Guid(id, bigEndian: true))
        ? JsonSerializer.SerializeToUtf8Bytes(Known, AdminJson.Default.String)
        : null;

    private bool TryAdd(Guid id)
    {
        lock (_lock)
        {
            if (!_ids.Add(id))
            {
                return false;
            }

            _byAge.Enqueue(id);
            if (_byAge.Count > MaxIds)
            {
                _ids.Remove(_byAge.Dequeue());
            }

            return true;
        }
    }
}
