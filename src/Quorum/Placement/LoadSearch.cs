using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Quorum.Placement;

/// <summary>A wider search for a cluster with up to 1,000 replicas, in which single large partitions make a
/// <see cref="LoadPass"/> end uneven or copy too much.</summary>
/// <remarks>
/// <para>A pass takes only steps that help, and so can get stuck where two steps would help but the first does harm.
/// This search is simulated annealing. It draws random moves and swaps, and prices each by the unevenness and the
/// copies that it adds. It also accepts harmful steps, ever more rarely as the heat falls, and keeps the cheapest even
/// state that it has passed.</para>
/// <para>The seed is fixed, so equal clusters get equal plans. If no even state is found, the draft stays as it was.
/// See docs/internals/balancing.md.</para>
/// </remarks>
internal sealed class LoadSearch
{
    private const int MaxReplicas = 1000;
    private const int StepsPerReplica = 500;
    private const int MaxSteps = 50_000;

    // The prices of uneven bytes, uneven counts, uneven topics and of a move. A price of 1 equals the copying of as
    // many bytes as an average broker holds.
    private const double BytesPrice = 8;
    private const double CountPrice = 0.3;
    private const double TopicPrice = 0.3;
    private const double MovePrice = 0.01;
    private const double FirstHeat = 0.2;
    private const double LastHeat = 0.003;

    /// <summary>The distances from the mean, as shares of it, within which the brokers' bytes count as even. The search
    /// tries the narrower one first.</summary>
    private static readonly double[] Shares = [0.06, 0.09];

    private readonly Draft _draft;
    private readonly int[] _targets;
    private readonly Band _bytes;
    private readonly Band _counts;
    private readonly Prng _random = new(0);

    /// <summary>For each partition by rank: its homes, which are the brokers that need no copy of it, and the band of
    /// its topic.</summary>
    private readonly (int[] Homes, Band Spread)[] _facts;

    private LoadSearch(Draft draft, double share, Func<DraftPartition, List<int>> homesOf)
    {
        (_draft, _targets) = (draft, draft.Rules.Targets);
        _bytes = Band.OfBytes(draft.MeanBytes, share);
        _counts = Band.OfCounts(draft.MeanCount);
        _facts = [.. draft.Partitions.Select(
            one => (homesOf(one).ToArray(), one.Spread is { } spread ? draft.BandOf(spread) : default))];
    }

    /// <summary>Makes an uneven draft even, or returns false. The result depends only on the assignment.</summary>
    public static bool EvenOut(Draft draft) => Suits(draft) && !IsEven(draft) && Array.Exists(
        Shares, share => new LoadSearch(draft, share, one => one.Chosen).Run(double.PositiveInfinity, false));

    /// <summary>Brings the copies of an even draft within a bound, or returns false. The topics stay as even.
    /// </summary>
    public static bool Save(Draft draft, double maxBytes) => Suits(draft) && IsEven(draft)
        && draft.Partitions.Sum(one => one.Size * one.Chosen.Except(one.Current).Count()) > maxBytes
        && Array.Exists(Shares, share => new LoadSearch(draft, share, one => one.Current).Run(maxBytes, true));

    private static bool Suits(Draft draft) => draft.Rules.Targets.Length > 1
        && draft.Held.Sum(held => held.Count) is > 0 and <= MaxReplicas
        && draft.Partitions[^1].Size <= Band.OfBytes(draft.MeanBytes).High;

    private static bool IsEven(Draft draft) => new LoadSearch(draft, Band.Tolerance, one => one.Chosen).IsEven();

    private bool IsEven() => _draft.LeaderExcess() == 0 && Array.TrueForAll(_targets, at => PriceOf(at, 0, 0) == 0);

    private bool Run(double maxBytes, bool keepsTopics)
    {
        _draft.BeginPass();
        int steps = Math.Min(MaxSteps, StepsPerReplica * _draft.Held.Sum(held => held.Count));
        double cooling = Math.Pow(LastHeat / FirstHeat, 1.0 / steps);
        Change total = new(0, 0, _draft.Partitions.Sum(one => one.Size * one.Chosen.Count(at => !IsHome(one, at))), 0);
        (double Price, int Moves) best = (double.PositiveInfinity, 0);
        for (double heat = FirstHeat; heat > LastHeat; heat *= cooling)
        {
            if (TryStep(heat) is not { } change)
            {
                continue;
            }

            total += change;
            double price = PriceOf(total with { Load = 0 });
            if (price < best.Price && total.Bytes <= maxBytes && (!keepsTopics || total.Topics < 1e-6) && IsEven())
            {
                best = (price, _draft.Moves);
            }
        }

        _draft.Undo(best.Moves);
        return best.Moves > 0;
    }

    /// <summary>Draws a move or a swap, and makes it if its price is low enough for the heat.</summary>
    private Change? TryStep(double heat)
    {
        (int from, int to) = (_targets[_random.Below(_targets.Length)], _targets[_random.Below(_targets.Length)]);
        if (Draw(from) is not { } given || !_draft.CanMove(given, from, to))
        {
            return null;
        }

        DraftPartition? taken = _random.Below(3) == 0 ? null : PartnerOf(given, from, to);
        Change change = ChangeOf(given, from, to) + (taken is null ? default : ChangeOf(taken, to, from));
        (long bytes, int count) = (given.Size - (taken?.Size ?? 0), taken is null ? 1 : 0);
        change = change with
        {
            Load = PriceOf(from, -bytes, -count) + PriceOf(to, bytes, count) - PriceOf(from, 0, 0) - PriceOf(to, 0, 0)
                + (CountPrice * _draft.LeaderHarm(given, taken, from, to)),
            Topics = given.Spread == taken?.Spread ? 0 : change.Topics,
        };
        if (PriceOf(change) > -heat * Math.Log(1 - _random.NextDouble()))
        {
            return null;
        }

        _draft.Exchange(given, taken, from, to);
        return change;
    }

    private DraftPartition? Draw(int broker) =>
        _draft.Held[broker] is { Count: > 0 } held ? held[_random.Below(held.Count)] : null;

    /// <summary>Draws the replica that moves in the other direction in a swap. If the given replica returns to one of
    /// its homes, half of the draws look for a partner that is away from home too. Such a swap removes needless moves.
    /// </summary>
    private DraftPartition? PartnerOf(DraftPartition given, int from, int to)
    {
        int tries = IsHome(given, to) && _random.Below(2) == 0 ? _draft.Held[to].Count : 1;
        DraftPartition? taken = Draw(to);
        while (--tries > 0 && IsHome(taken!, to))
        {
            taken = Draw(to);
        }

        return taken is not null && _draft.CanMove(taken, to, from) ? taken : null;
    }

    private bool IsHome(DraftPartition partition, int broker) => _facts[partition.Rank].Homes.Contains(broker);

    private Change ChangeOf(DraftPartition partition, int from, int to)
    {
        int copies = (IsHome(partition, from) ? 1 : 0) - (IsHome(partition, to) ? 1 : 0);
        Band band = _facts[partition.Rank].Spread;
        double topics = partition.Spread is not { } spread ? 0 : band.Excess(spread[from] - 1)
            + band.Excess(spread[to] + 1) - band.Excess(spread[from]) - band.Excess(spread[to]);
        return new Change(0, topics, copies * partition.Size, copies);
    }

    private double PriceOf(Change change) => change.Load + (TopicPrice * change.Topics)
        + (change.Bytes / (1 + _bytes.Mean)) + (MovePrice * change.Copies);

    /// <summary>Returns the price of a broker's unevenness, if it had the given bytes and replicas in
    /// addition.</summary>
    private double PriceOf(int broker, long bytes, int count) =>
        (BytesPrice * _bytes.Excess(_draft.Bytes[broker] + bytes) / (1 + _bytes.Mean))
        + (CountPrice * _counts.Excess(_draft.Held[broker].Count + count));

    /// <summary>The growth of the price of uneven loads, of uneven topics, and of the copies.</summary>
    private readonly record struct Change(double Load, double Topics, long Bytes, int Copies)
    {
        public static Change operator +(Change one, Change other) => new(
            one.Load + other.Load, one.Topics + other.Topics, one.Bytes + other.Bytes, one.Copies + other.Copies);
    }
}
