using System.Numerics;

namespace KRaftSharp.Chaos.Endurance.Judging;

/// <summary>The keys of the compacted topic. If all keys were written often, a new value would soon hide a lost one. So
/// the keys have levels, and each level is written half as often as the one before it. Some values then have to survive
/// for hours, and yet there are only a few hundred keys.</summary>
internal static class CompactedKeys
{
    private const int KeysPerLevel = 16;

    public static string KeyOf(long number) => $"{LevelOf(number)}-{TurnOf(number) % KeysPerLevel}";

    public static bool IsTombstone(long number) => TurnOf(number) % 5 == 4;

    /// <summary>Returns the number of each key's last record, among the first <paramref name="count"/>.</summary>
    public static IEnumerable<long> LastNumbers(long count) =>
        from level in Enumerable.Range(0, 62)
        let turns = ((count >> level) + 1) / 2
        from back in Enumerable.Range(1, (int)Math.Min(turns, KeysPerLevel))
        select (((2 * (turns - back)) + 1) << level) - 1;

    /// <summary>Returns the last records that a reader misses: a value that is gone, or a tombstone that is gone while
    /// an older value is there.</summary>
    /// <param name="read">The number of the last record that the reader has found for each key.</param>
    public static IEnumerable<long> Missing(long count, IReadOnlyDictionary<string, long> read) =>
        LastNumbers(count).Where(
            number => read.TryGetValue(KeyOf(number), out long found) ? found < number : !IsTombstone(number));

    private static int LevelOf(long number) => BitOperations.TrailingZeroCount(number + 1);

    /// <summary>Returns the count of earlier records on the same level.</summary>
    private static long TurnOf(long number) => (number + 1) >> (LevelOf(number) + 1);
}
