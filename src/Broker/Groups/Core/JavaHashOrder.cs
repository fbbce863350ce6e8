namespace KRaftSharp.Broker.Groups.Core;

/// <summary>Reproduces the iteration order of a java.util.HashMap with string keys. Kafka breaks ties in this order,
/// and an assignment must not change when another coordinator takes over.</summary>
internal static class JavaHashOrder
{
    private const int DefaultCapacity = 16;

    /// <summary>Returns the order of a map that was filled with put.</summary>
    /// <param name="keys">Distinct keys in insertion order.</param>
    public static IEnumerable<string> Of(IReadOnlyCollection<string> keys)
    {
        int size = DefaultCapacity;
        while (keys.Count > ResizeThreshold(size))
        {
            size <<= 1;
        }

        return Walk(keys, size);
    }

    /// <summary>Returns the order of a map that was filled with computeIfAbsent. Such a map resizes one call later, and
    /// inserts each key at the head of its bucket.</summary>
    /// <param name="requested">The keys in call order, with duplicates.</param>
    /// <param name="capacity">The initial capacity of the map.</param>
    public static IEnumerable<string> OfComputeIfAbsent(IEnumerable<string> requested, int capacity)
    {
        int size = 1;
        while (size < capacity)
        {
            size <<= 1;
        }

        List<string> keys = [];
        HashSet<string> known = new(StringComparer.Ordinal);
        foreach (string key in requested)
        {
            if (keys.Count > ResizeThreshold(size))
            {
                size <<= 1;
            }

            if (known.Add(key))
            {
                keys.Add(key);
            }
        }

        keys.Reverse();
        return Walk(keys, size);
    }

    /// <summary>Applies the load factor of 0.75.</summary>
    private static int ResizeThreshold(int size) => size * 3 / 4;

    private static IEnumerable<string> Walk(IEnumerable<string> keys, int size) =>
        keys.OrderBy(key => Hash(key) & (size - 1));

    private static int Hash(string key)
    {
        int hash = 0;
        foreach (char unit in key)
        {
            hash = unchecked((hash * 31) + unit);
        }

        return hash ^ (int)((uint)hash >> 16);
    }
}
