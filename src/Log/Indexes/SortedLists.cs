namespace KRaftSharp.Log.Indexes;

internal static class SortedLists
{
    /// <summary>Counts the items whose key is below a limit, by a binary search. The keys must increase.</summary>
    public static int CountBelow<T>(this IReadOnlyList<T> items, long limit, Func<T, long> keyOf)
    {
        int low = 0;
        for (int high = items.Count; low < high;)
        {
            int middle = (low + high) >>> 1;
            (low, high) = keyOf(items[middle]) < limit ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
