namespace KRaftSharp.Broker.Network.Logins;

/// <summary>A bounded set of connections that have not logged in. Thread-safe.</summary>
/// <remarks>A new connection always gets a place. It displaces the oldest one of the address that has the most, so
/// silent connections cannot shut out other clients.</remarks>
internal sealed class PendingLogins(int limit)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, LinkedList<Entry>> _byAddress = [];
    private long _sequence;
    private int _count;

    /// <param name="evict">Closes the connection when it loses its place.</param>
    public LinkedListNode<Entry> Add(string address, Action evict)
    {
        LinkedListNode<Entry> place;
        LinkedListNode<Entry>? displaced = null;
        lock (_lock)
        {
            _byAddress.TryAdd(address, []);
            place = _byAddress[address].AddLast(new Entry(address, _sequence++, evict));
            if (++_count > limit)
            {
                displaced = _byAddress.Values.MaxBy(static list => (list.Count, -list.First!.Value.Sequence))!.First;
                Remove(displaced);
            }
        }

        displaced?.Value.Evict();
        return place;
    }

    public void Remove(LinkedListNode<Entry>? place)
    {
        lock (_lock)
        {
            if (place?.List is { } list)
            {
                _count--;
                list.Remove(place);
                if (list.Count == 0)
                {
                    _byAddress.Remove(place.Value.Address);
                }
            }
        }
    }

    internal readonly record struct Entry(string Address, long Sequence, Action Evict);
}
