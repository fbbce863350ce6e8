using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Watching.Clients;

/// <summary>The clients that are connected to a node, and the last ones that have left. All connections with the same
/// user, host and client id (an <see cref="Actor"/>) count as one client. Thread-safe.</summary>
internal sealed class ClientTable(TimeProvider time)
{
    public const int MaxIdle = 500;

    private readonly Lock _lock = new();
    private readonly Dictionary<Actor, ClientRecord> _clients = [];
    private readonly LinkedList<ClientRecord> _idle = [];

    public ClientRecord Enter(Actor actor)
    {
        lock (_lock)
        {
            if (!_clients.TryGetValue(actor, out ClientRecord? client))
            {
                _clients[actor] = client = new ClientRecord(actor);
            }
            else if (client.Idle is { } place)
            {
                _idle.Remove(place);
                client.Idle = null;
            }

            client.Connections++;
            return client;
        }
    }

    /// <param name="isClient">False for a sender that has turned out to be a broker, and is not kept.</param>
    public void Leave(ClientRecord client, bool isClient = true)
    {
        lock (_lock)
        {
            if (--client.Connections > 0)
            {
                return;
            }

            // The first idle entry is the one that is dropped, so a broker goes to the front, and is dropped at once.
            client.Idle = isClient ? _idle.AddLast(client) : _idle.AddFirst(client);
            if (_idle.Count > MaxIdle || !isClient)
            {
                _clients.Remove(_idle.First!.Value.Actor);
                _idle.RemoveFirst();
            }
        }
    }

    public List<ClientReport> Report(TopicsImage topics)
    {
        List<ClientRecord> clients;
        lock (_lock)
        {
            clients = [.. _clients.Values];
        }

        long wallBaseMs = time.WallClockMs() - time.MonotonicMs();
        return clients.ConvertAll(client => client.Report(topics, wallBaseMs));
    }
}
