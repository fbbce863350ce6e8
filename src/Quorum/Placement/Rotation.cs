using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Quorum.Placement;

/// <summary>Gives each new partition an order of the brokers, with the fenced ones last. Each order starts at the next
/// broker. A shuffle follows each full round, so that replica sets do not repeat.</summary>
internal static class Rotation
{
    /// <summary>Returns an endless sequence of orders. They hold positions in <paramref name="brokers"/>.</summary>
    public static IEnumerable<int[]> Orders(IReadOnlyList<PlacementBroker> brokers, Prng prng)
    {
        int[] unfenced = [.. Enumerable.Range(0, brokers.Count).Where(at => !brokers[at].IsFenced)];
        int[] fenced = [.. Enumerable.Range(0, brokers.Count).Where(at => brokers[at].IsFenced)];
        for (int turn = 0; ; turn++)
        {
            if (turn == 0 || (unfenced.Length > 1 && turn % unfenced.Length == 0))
            {
                Shuffle(unfenced, prng);
                Shuffle(fenced, prng);
            }

            yield return [.. Rotated(unfenced, turn + 1), .. Rotated(fenced, turn + 1)];
        }
    }

    private static int[] Rotated(int[] items, int steps)
    {
        int first = steps % Math.Max(1, items.Length);
        return [.. items.AsSpan(first), .. items.AsSpan(0, first)];
    }

    private static void Shuffle(int[] items, Prng prng)
    {
        for (int i = items.Length - 1; i > 0; i--)
        {
            int other = prng.Below(i + 1);
            (items[i], items[other]) = (items[other], items[i]);
        }
    }
}
