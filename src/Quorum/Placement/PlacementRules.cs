namespace KRaftSharp.Quorum.Placement;

/// <summary>The rules that all plans obey: a new replica goes only to a target, which is a broker that is neither
/// fenced nor cordoned, and a partition uses as many racks as it can.</summary>
/// <remarks>It numbers the brokers from 0 in the order of their ids, so that loads fit into arrays. With the ids 1, 4
/// and 7, broker 4 has the position 1. Its methods take these positions.</remarks>
internal sealed class PlacementRules
{
    private readonly Dictionary<int, int> _positions;
    private readonly int[] _racks;
    private readonly int _targetRacks;

    /// <param name="holders">The ids in the current assignments. An unknown one is a broker that is gone.</param>
    public PlacementRules(IEnumerable<PlacementBroker> brokers, IEnumerable<int> holders)
    {
        IEnumerable<PlacementBroker> gone =
            holders.Distinct().Select(id => new PlacementBroker(id, null, IsFenced: true, IsCordoned: true));
        Brokers = [.. brokers.UnionBy(gone, broker => broker.Id).OrderBy(broker => broker.Id)];
        _positions = Enumerable.Range(0, Brokers.Length).ToDictionary(at => Brokers[at].Id);
        _racks = Array.ConvertAll(Brokers, broker => Array.FindIndex(Brokers, first => first.Rack == broker.Rack));
        Targets = [.. Enumerable.Range(0, Brokers.Length).Where(at => Brokers[at].IsTarget)];
        _targetRacks = Targets.DistinctBy(at => _racks[at]).Count();
    }

    public PlacementBroker[] Brokers { get; }

    /// <summary>The brokers that can get new replicas.</summary>
    public int[] Targets { get; }

    public List<int> PositionsOf(IEnumerable<int> ids) => [.. ids.Select(id => _positions[id])];

    public IReadOnlyList<int> IdsOf(IEnumerable<int> positions) => [.. positions.Select(at => Brokers[at].Id)];

    /// <summary>Returns the chosen brokers in the order of the current ones, with each new broker in the place of one
    /// that leaves. So a preferred leader that stays is still the first.</summary>
    public static List<int> InPlace(List<int> current, List<int> chosen)
    {
        if (current.SequenceEqual(chosen))
        {
            return current;
        }

        Queue<int> added = new(chosen.Except(current));
        return [.. current.Select(at => !chosen.Contains(at) && added.TryDequeue(out int next) ? next : at)
            .Intersect(chosen).Union(chosen)];
    }

    /// <summary>Adds brokers to <paramref name="chosen"/> until it has <paramref name="factor"/> of them. It prefers a
    /// rack that is not used yet, then a broker that has a replica already, then the lowest load. Returns false if
    /// there are too few brokers.</summary>
    /// <param name="loadOf">Returns infinity for a broker without room for a new replica.</param>
    public bool Complete(List<int> chosen, List<int> current, int factor, Func<int, double> loadOf)
    {
        List<int> open = [.. Targets.Except(chosen).Where(at => current.Contains(at) || double.IsFinite(loadOf(at)))];
        while (chosen.Count < factor && open.Count > 0)
        {
            chosen.Add(open.MinBy(at => (SharesRack(chosen, at), !current.Contains(at), loadOf(at))));
            open.Remove(chosen[^1]);
        }

        return chosen.Count >= factor;
    }

    /// <summary>True if other targets could give the replicas more racks.</summary>
    public bool LacksRacks(List<int> chosen) =>
        _targetRacks > 1 && chosen.DistinctBy(at => _racks[at]).Count() < Math.Min(chosen.Count, _targetRacks);

    /// <summary>True if each rack has exactly one of the replicas, so that none can move to another rack.</summary>
    public bool FillsRacks(List<int> chosen) =>
        chosen.Count == _targetRacks && chosen.TrueForAll(at => Brokers[at].IsTarget && !SharesRack(chosen, at));

    public bool HaveOneRack(int one, int other) => _racks[one] == _racks[other];

    /// <summary>True if the replicas use no fewer racks after one has moved.</summary>
    public bool KeepsRacks(List<int> chosen, int from, int to) =>
        HaveOneRack(from, to) || !SharesRack(chosen, to) || SharesRack(chosen, from);

    private bool SharesRack(List<int> chosen, int broker)
    {
        foreach (int other in chosen)
        {
            if (other != broker && _racks[other] == _racks[broker])
            {
                return true;
            }
        }

        return false;
    }
}
