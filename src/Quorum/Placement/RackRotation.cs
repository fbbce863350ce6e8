using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Quorum.Placement;

/// <summary>Places new partitions. Each starts at the next rack, and leaders rotate over the unfenced brokers. A fenced
/// broker is used only if its rack has no other broker left.</summary>
internal sealed class RackRotation(IReadOnlyList<PlacementBroker> brokers, Prng prng)
{
    private readonly List<Rack> _racks = [.. brokers.GroupBy(broker => broker.Rack)
        .OrderBy(rack => rack.Key, StringComparer.Ordinal)
        .Select(rack => new Rack(new(rack, isFenced: false), new(rack, isFenced: true)))];

    public int[][] Place(int count, int factor)
    {
        int unfenced = brokers.Count(broker => !broker.IsFenced);
        int[][] replicas = new int[count][];
        Shuffle();
        for (int i = 0, epoch = 0; i < count; i++, epoch++)
        {
            // Shuffle after each full round of leaders, so that replica sets do not repeat.
            if (epoch == unfenced && unfenced > 1)
            {
                Shuffle();
                epoch = 0;
            }

            replicas[i] = Next(factor, i % _racks.Count, epoch);
        }

        return replicas;
    }

    private int[] Next(int factor, int firstRack, int epoch)
    {
        int[] replicas = new int[factor];
        int leaderRack = firstRack;
        while ((replicas[0] = _racks[leaderRack].Unfenced.Next(epoch)) < 0)
        {
            leaderRack = (leaderRack + 1) % _racks.Count;
        }

        for (int i = 1, rack = firstRack; i < factor; rack = (rack + 1) % _racks.Count)
        {
            if (rack == leaderRack)
            {
                // The leader has used the first turn of its rack.
                leaderRack = -1;
            }
            else if (_racks[rack].Next(epoch) is >= 0 and int broker)
            {
                replicas[i++] = broker;
            }
        }

        return replicas;
    }

    private void Shuffle()
    {
        Shuffle(_racks);
        foreach (Rack rack in _racks)
        {
            Shuffle(rack.Unfenced.Ids);
            Shuffle(rack.Fenced.Ids);
        }
    }

    private void Shuffle<T>(List<T> items)
    {
        for (int i = items.Count - 1; i > 0; i--)
        {
            int other = prng.Below(i + 1);
            (items[i], items[other]) = (items[other], items[i]);
        }
    }

    private sealed record Rack(BrokerRing Unfenced, BrokerRing Fenced)
    {
        public int Next(int epoch) => Unfenced.Next(epoch) is >= 0 and int broker ? broker : Fenced.Next(epoch);
    }

    /// <summary>Returns each broker once per epoch, and then -1. Each epoch starts at the next broker.</summary>
    private sealed class BrokerRing(IEnumerable<PlacementBroker> rack, bool isFenced)
    {
        private int _epoch = -1;
        private int _index;
        private int _offset;

        public List<int> Ids { get; } = [.. rack.Where(one => one.IsFenced == isFenced).Select(one => one.Id)];

        public int Next(int epoch)
        {
            if (_epoch != epoch)
            {
                _epoch = epoch;
                _index = 0;
                _offset++;
            }

            return _index >= Ids.Count ? -1 : Ids[(_index++ + _offset) % Ids.Count];
        }
    }
}
