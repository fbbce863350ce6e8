namespace KRaftSharp.Quorum.Placement;

/// <summary>One pass of the balancer over a <see cref="Draft"/>. It first moves the replicas that must move, because of
/// a cordoned broker or of racks. Then it evens out the brokers' loads, and last it spreads each topic.</summary>
/// <remarks>
/// <para>Say three brokers hold 130, 100 and 70 GB. That is outside the <see cref="Band"/> of 10 % around the mean, so
/// the fullest broker gives replicas to the emptiest, or swaps large ones for small ones (<see cref="LoadSteps"/>),
/// until all are between 95 and 105 GB or no step helps.</para>
/// <para>The planner repeats passes until one moves nothing. That must happen, because each pass that moves a replica
/// improves the most important goal that it changes. And a pass depends only on the assignment, so once a plan is
/// executed, the next plan is empty, unless the first has made room on a full disk. See docs/internals/balancing.md.
/// </para>
/// </remarks>
internal sealed class LoadPass
{
    /// <summary>An uneven cluster is brought this near to the mean, so that sizes can drift before the next plan.
    /// </summary>
    private const double Aim = Band.Tolerance / 2;

    /// <summary>The spreading of topics may take the bytes of a broker this far from the mean.</summary>
    private const double SpreadLimit = 0.08;

    private readonly Draft _draft;
    private readonly int[] _targets;
    private readonly double _meanBytes;
    private readonly double _meanCount;
    private readonly double _maxCopiedBytes;
    private readonly LoadSteps _steps;

    /// <summary>For each pair of brokers, the last round in which it allowed no step.</summary>
    private readonly int[,] _failedIn;
    private int _round;

    private LoadPass(Draft draft, long[] startBytes)
    {
        (_draft, _targets) = (draft, draft.Rules.Targets);
        (_meanBytes, _meanCount) = (draft.MeanBytes, draft.MeanCount);
        _maxCopiedBytes = draft.MaxCopiedBytes(startBytes);
        _steps = new LoadSteps(draft, _meanBytes);
        _failedIn = new int[startBytes.Length, startBytes.Length];
    }

    /// <summary>Changes the draft, and returns the most important goal that needed a change.</summary>
    public static BalanceCause Run(Draft draft)
    {
        draft.BeginPass();
        long[] startBytes = [.. draft.Bytes];
        BalanceCause cause = Repair(draft);
        if (draft.Rules.Targets.Length < 2)
        {
            return cause;
        }

        LoadPass pass = new(draft, startBytes);
        if (pass.EvenOut() && cause == BalanceCause.None)
        {
            cause = BalanceCause.Load;
        }

        return pass.SpreadTopics() && cause == BalanceCause.None ? BalanceCause.Topics : cause;
    }

    /// <summary>Replaces the replicas of brokers that must be emptied, and those that could use another rack.</summary>
    private static BalanceCause Repair(Draft draft)
    {
        PlacementBroker[] brokers = draft.Rules.Brokers;
        double meanSize = 1 + draft.Partitions.Select(one => (double)one.Size).DefaultIfEmpty().Average();
        BalanceCause cause = BalanceCause.None;
        foreach (DraftPartition partition in Enumerable.Reverse(draft.Partitions))
        {
            List<int> now = partition.Chosen, chosen = [];
            bool mustLeave = now.Exists(at => brokers[at].IsCordoned);

            // A reassignment ends only when all its replicas are in sync. So a partition stays where it is while it has
            // a replica on a fenced broker that is expected back.
            partition.IsPinned = partition.Source.IsPinned
                || now.Exists(at => brokers[at] is { IsFenced: true, IsCordoned: false });
            if (partition.IsPinned || !(mustLeave || draft.Rules.LacksRacks(now)))
            {
                continue;
            }

            // The controller rejects an assignment that still names a cordoned broker. So the partition stays where it
            // is if there are too few other brokers for all its replicas.
            partition.IsPinned = !draft.Rules.Complete(chosen, now, now.Count, at => LoadOf(partition, at));
            int[] leaving = [.. now.Except(chosen)], arriving = partition.IsPinned ? [] : [.. chosen.Except(now)];
            for (int i = 0; i < arriving.Length; i++)
            {
                draft.Move(partition, leaving[i], arriving[i]);
                cause = CauseOfLeaving(brokers[leaving[i]]) is var own && own > cause ? own : cause;
            }
        }

        return cause;

        // The broker with the fewest replicas of the topic is the best. Its whole load, mapped to a fraction below 1,
        // only breaks a tie.
        double LoadOf(DraftPartition partition, int at) => draft.HasRoom(at, partition.Size)
            ? (partition.Spread?[at] ?? 0) - (1 / (2 + draft.Held[at].Count + (draft.Bytes[at] / meanSize)))
            : double.PositiveInfinity;
    }

    private static BalanceCause CauseOfLeaving(PlacementBroker broker) => broker switch
    {
        { IsFenced: true } => BalanceCause.Heal,
        { IsCordoned: true } => BalanceCause.Drain,
        _ => BalanceCause.Racks,
    };

    /// <summary>Evens out the replicas and then the bytes, if one is uneven. Undoes it if the gain is small.</summary>
    private bool EvenOut()
    {
        Band bytes = Band.OfBytes(_meanBytes), counts = Band.OfCounts(_meanCount), aim = Band.OfCounts(_meanCount, Aim);
        double countExcess = Excess(counts, CountOf);
        if (countExcess == 0 && Excess(bytes, BytesOf) == 0)
        {
            return false;
        }

        (int kept, long[] before) = (_draft.Moves, [.. _draft.Bytes]);
        foreach (DraftPartition[] topic in _draft.Topics)
        {
            LevelTopic(topic, (held, high, low, wanted) =>
                CountOf(high) > _meanCount && CountOf(low) < _meanCount && CountOf(high) > CountOf(low) + 1
                    ? _steps.Give(held, high, low, wanted)
                    : null);
        }

        Level(aim, CountOf, (high, low) => _steps.Give(
            _draft.Held[high], high, low, (BytesOf(high) - BytesOf(low)) / (CountOf(high) - CountOf(low))) is not null);
        LevelBytes(aim, keepsTopics: false);
        if (Excess(bytes, BytesOf) > 0)
        {
            LevelBytes(counts, keepsTopics: false);
        }

        if (Excess(counts, CountOf) < countExcess || AreBytesClearlyBetter(before))
        {
            return true;
        }

        _draft.Undo(kept);
        return false;
    }

    private bool AreBytesClearlyBetter(long[] before)
    {
        Band bytes = Band.OfBytes(_meanBytes), limit = Band.OfBytes(_meanBytes, SpreadLimit);
        bool areFewerUneven =
            _targets.Count(at => bytes.Excess(BytesOf(at)) > 0) < _targets.Count(at => bytes.Excess(before[at]) > 0);
        return Excess(limit, BytesOf) < Excess(limit, at => before[at]) && (areFewerUneven
            || _targets.Any(at => bytes.Excess(before[at]) - bytes.Excess(BytesOf(at)) >= Aim * _meanBytes));
    }

    /// <summary>Spreads each topic whose replicas are outside its band (<see cref="Draft.BandOf"/>). The other topics
    /// are improved only if the pass moves replicas anyway, and only within the bound for its copies.</summary>
    private bool SpreadTopics()
    {
        int moves = _draft.Moves;
        (Band, Band) bands = (Band.OfBytes(_meanBytes, SpreadLimit), Band.OfCounts(_meanCount));
        foreach (DraftPartition[] topic in _draft.Topics)
        {
            int[] spread = topic[0].Spread!;
            bool isUneven = Excess(_draft.BandOf(spread), at => spread[at]) > 0;
            if (isUneven || moves > 0)
            {
                double maxBytes = isUneven ? double.PositiveInfinity : _maxCopiedBytes;
                LevelTopic(topic, (held, high, low, wanted) => _steps.Spread(held, high, low, wanted, bands, maxBytes));
            }
        }

        if (_draft.Moves == moves)
        {
            return false;
        }

        LevelBytes(Band.OfCounts(_meanCount, Aim), keepsTopics: true);
        return true;
    }

    private void LevelBytes(Band counts, bool keepsTopics)
    {
        Band bytes = Band.OfBytes(_meanBytes, Aim);
        Level(bytes, BytesOf, (high, low) => _steps.ShiftBytes(high, low, bytes, counts, keepsTopics));
    }

    /// <param name="step">Gets the topic's replicas on a broker, that broker, another one, and the size that would even
    /// out the topic's bytes. Returns the replica that it has moved.</param>
    private void LevelTopic(DraftPartition[] topic, Func<PartitionList, int, int, double, DraftPartition?> step)
    {
        int[] spread = topic[0].Spread!;
        Band band = Band.OfCounts(_targets.Average(at => spread[at]), share: 0);
        if (Excess(band, at => spread[at]) == 0)
        {
            return;
        }

        PartitionList[] held = Array.ConvertAll(spread, _ => new PartitionList(_draft.Partitions));
        double[] bytes = new double[spread.Length];
        foreach (DraftPartition partition in topic)
        {
            foreach (int at in partition.Chosen)
            {
                held[at].Add(partition);
                bytes[at] += partition.Size;
            }
        }

        bool staysInRacks = Array.TrueForAll(topic, one => _draft.Rules.FillsRacks(one.Chosen));
        Level(band, at => spread[at], (high, low) =>
        {
            double wanted = (bytes[high] - bytes[low]) / (spread[high] - spread[low]);
            if ((staysInRacks && !_draft.Rules.HaveOneRack(high, low))
                || step(held[high], high, low, wanted) is not { } moved)
            {
                return false;
            }

            held[high].Remove(moved);
            held[low].Add(moved);
            (bytes[high], bytes[low]) = (bytes[high] - moved.Size, bytes[low] + moved.Size);
            return true;
        });
    }

    /// <summary>Repeats a step from the fullest broker to the emptiest that allows one, until all are inside the band.
    /// A pair that allows none is tried again only in the next round.</summary>
    private void Level(Band band, Func<int, double> loadOf, Func<int, int, bool> step)
    {
        int[] order = [.. _targets];
        double[] loads = new double[_draft.Bytes.Length];
        for (int moves = -1; moves != _draft.Moves;)
        {
            (moves, _round) = (_draft.Moves, _round + 1);
            while (StepOnce())
            {
            }
        }

        bool StepOnce()
        {
            Array.ForEach(order, at => loads[at] = loadOf(at));
            Array.Sort(order, (one, other) => loads[one] == loads[other]
                ? CompareWhole(one, other)
                : loads[one].CompareTo(loads[other]));
            for (int i = order.Length - 1; i > 0; i--)
            {
                int high = order[i];
                foreach (int low in order)
                {
                    if (loads[high] - loads[low] <= band.MinGap || (loads[high] <= band.High && loads[low] >= band.Low))
                    {
                        break;
                    }

                    if (_failedIn[high, low] != _round && step(high, low))
                    {
                        return true;
                    }

                    _failedIn[high, low] = _round;
                }
            }

            return false;
        }
    }

    /// <summary>Orders two brokers by their replicas and bytes together, each as a share of its mean.</summary>
    private int CompareWhole(int one, int other) =>
        ((CountOf(one) - CountOf(other)) * (1 + _meanBytes)) + ((BytesOf(one) - BytesOf(other)) * _meanCount)
            is not 0 and double difference
            ? Math.Sign(difference)
            : one.CompareTo(other);

    /// <summary>Returns the sum of the squared distances from a band, which every step towards the mean lowers.
    /// </summary>
    private double Excess(Band band, Func<int, double> loadOf) =>
        _targets.Sum(at => Math.Pow(band.Excess(loadOf(at)), 2));

    private double CountOf(int broker) => _draft.Held[broker].Count;

    private double BytesOf(int broker) => _draft.Bytes[broker];
}
