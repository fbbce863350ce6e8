namespace KRaftSharp.Broker.Network.Logins;

/// <summary>A bounded set of connections that have not logged in. Thread-safe.</summary>
/// <remarks>If a full set refused new connections, one host that opens many and sends nothing would shut out all
/// clients. So a new connection always gets a place. It displaces the oldest connection of the address that has the
/// most.</remarks>
internal sealed class PendingLogins(int limit)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, LinkedList<Entry>> _byAddress = [];
    private long _sequence;
    private long _weight;

    /// <param name="evict">Closes the connection when it loses its place.</param>
    /// <param name="weight">The part of the limit that the connection uses.</param>
    public LinkedListNode<Entry> Add(string address, Action evict, int weight = 1)
    {
        LinkedListNode<Entry> place;
        Action? evictions = null;
        lock (_lock)
        {
            _byAddress.TryAdd(address, []);
            place = _byAddress[address].AddLast(new Entry(address, _sequence++, weight, evict));
            _weight += weight;
            while (_weight > limit)
            {
                LinkedListNode<Entry> displaced =
                    _byAddress.Values.MaxBy(static list => (list.Count, -list.First!.Value.Sequence))!.First!;
                Remove(displaced);
                evictions += displaced.Value.Evict;
            }
        }

        evictions?.Invoke();
        return place;
    }

    /// <summary>Returns false if the place was already lost.</summary>
    public bool Remove(LinkedListNode<Entry>? place)
    {
        lock (_lock)
        {
            if (place?.List is not { } list)
            {
                return false;
            }

            _weight -= place.Value.Weight;
            list.Remove(place);
            if (list.Count == 0)
            {
                _byAddress.Remove(place.Value.Address);
            }

            return true;
        }
    }

    internal readonly record struct Entry(string Address, long Sequence, int Weight, Action Evict);
}
