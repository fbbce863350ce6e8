namespace KRaftSharp.Quorum.Placement;

/// <summary>The single steps of a <see cref="LoadPass"/>. Each chooses the replica that a fuller broker (<c>high</c>)
/// gives to an emptier one (<c>low</c>), and perhaps one that it takes in return. A method returns false or null if no
/// step helps.</summary>
internal sealed class LoadSteps(Draft draft, double meanBytes)
{
    /// <summary>A step must narrow the gap between the two brokers by at least this share of the bytes that it moves.
    /// Otherwise a small drift of the sizes could make the next plan reverse it.</summary>
    private const double MinYield = 0.1;

    /// <summary>The price of a step, as a share of the wanted bytes. It favours few large steps.</summary>
    private const double StepPrice = 0.1;

    private const int SwapReach = 256;
    private const int EqualReach = 4;

    /// <summary>Moves one replica of the list: the one that best spreads its topic, and then the one nearest to a size.
    /// </summary>
    /// <param name="wanted">The size that would also even out the bytes of the two brokers.</param>
    public DraftPartition? Give(PartitionList held, int high, int low, double wanted)
    {
        DraftPartition? best = Draft.Candidates(held, wanted, one => draft.CanMove(one, high, low))
            .MaxBy(one => one.SpreadGain(high, low) + (1 / (2 + Math.Abs(one.Size - wanted))));
        if (best is not null)
        {
            draft.Move(best, high, low);
        }

        return best;
    }

    /// <summary>Narrows the gap in bytes by the move or swap that gains the most for each copied byte.</summary>
    /// <param name="counts">The numbers of replicas to stay within.</param>
    /// <param name="keepsTopics">True to spread no topic less evenly, and to let the leaders stay even.</param>
    public bool ShiftBytes(int high, int low, Band bytes, Band counts, bool keepsTopics)
    {
        double gap = draft.Bytes[high] - draft.Bytes[low];
        double toMean = Math.Min(draft.Bytes[high] - meanBytes, meanBytes - draft.Bytes[low]);
        double wanted = Math.Min(gap / 2, Math.Max(toMean, bytes.High - meanBytes));
        double minUse = wanted * MinYield / draft.Held[high].Count;
        List<DraftPartition> gives = Draft.Candidates(draft.Held[high], wanted, one => draft.CanMove(one, high, low));
        if (gives.Count == 0)
        {
            return false;
        }

        List<DraftPartition?> takes = [.. Draft.Candidates(draft.Held[low], 0, one => draft.CanMove(one, low, high))];
        takes.AddRange(KeepsCounts(high, low, counts) ? [null] : []);
        (double Score, DraftPartition? Given, DraftPartition? Taken) best = default;
        foreach (DraftPartition? taken in takes)
        {
            long takenSize = taken?.Size ?? 0, takenCost = taken?.CostOf(low, high) ?? 0;
            foreach (DraftPartition given in gives)
            {
                double narrowed = Math.Min(given.Size - takenSize, gap - given.Size + takenSize);
                if (narrowed < minUse || 2 * narrowed < MinYield * (given.Size + takenSize))
                {
                    continue;
                }

                int gain = SpreadGain(given, taken, high, low);
                double cost = Math.Max(0, given.CostOf(high, low) + takenCost) + (StepPrice * wanted);
                double score = Math.Min(narrowed, wanted) / cost * (3 + gain);
                if (score > best.Score
                    && (!keepsTopics || (gain >= 0 && draft.LeaderHarm(given, taken, high, low) <= 0)))
                {
                    best = (score, given, taken);
                }
            }
        }

        if (best.Given is not null)
        {
            draft.Exchange(best.Given, best.Taken, high, low);
        }

        return best.Given is not null;
    }

    /// <summary>Moves a replica of a topic, or swaps it for one of another topic, without leaving the bands.</summary>
    /// <param name="held">The topic's replicas on the broker that has too many.</param>
    /// <param name="maxCopiedBytes">The limit for the whole pass.</param>
    public DraftPartition? Spread(
        PartitionList held, int high, int low, double wanted, (Band Bytes, Band Counts) bands, double maxCopiedBytes)
    {
        int swapSearches = Draft.MaxReach / Math.Clamp(draft.Held[low].Count, 1, SwapReach);

        // If both brokers are above the band of bytes, or both below it, any shift of bytes makes one of them worse.
        // They can swap only equal sizes, and these are neighbours in the list, so a short search is enough.
        (long first, long second) = (draft.Bytes[high], draft.Bytes[low]);
        bool needsEqualSizes = Math.Max(first, second) < bands.Bytes.Low || Math.Min(first, second) > bands.Bytes.High;
        int reach = needsEqualSizes ? EqualReach : SwapReach;
        foreach (DraftPartition given in Draft.Candidates(held, wanted, one => draft.CanMove(one, high, low)))
        {
            DraftPartition? taken = null;
            if (!KeepsCounts(high, low, bands.Counts) || !IsAllowed(given, null))
            {
                if (swapSearches-- <= 0)
                {
                    continue;
                }

                taken = Draft.Candidates(
                    draft.Held[low], given.Size,
                    one => one.SpreadGain(low, high) >= 0 && IsAllowed(given, one) && draft.CanMove(one, low, high),
                    reach).MaxBy(one => one.SpreadGain(low, high) + (0.5 / (1 + one.Size + one.CostOf(low, high))));
                if (taken is null)
                {
                    continue;
                }
            }

            draft.Exchange(given, taken, high, low);
            return given;
        }

        return null;

        bool IsAllowed(DraftPartition given, DraftPartition? taken)
        {
            long shift = given.Size - (taken?.Size ?? 0);
            return draft.CopiedBytes + given.CostOf(high, low) + (taken?.CostOf(low, high) ?? 0) <= maxCopiedBytes
                && draft.LeaderHarm(given, taken, high, low) <= 0
                && bands.Bytes.Excess(draft.Bytes[high] - shift) <= bands.Bytes.Excess(draft.Bytes[high])
                && bands.Bytes.Excess(draft.Bytes[low] + shift) <= bands.Bytes.Excess(draft.Bytes[low]);
        }
    }

    private static int SpreadGain(DraftPartition given, DraftPartition? taken, int high, int low) =>
        given.Spread == taken?.Spread ? 0 : given.SpreadGain(high, low) + (taken?.SpreadGain(low, high) ?? 0);

    private bool KeepsCounts(int from, int to, Band counts)
    {
        (int giver, int taker) = (draft.Held[from].Count, draft.Held[to].Count);
        return giver > taker || (giver > counts.Low && taker < counts.High);
    }
}
