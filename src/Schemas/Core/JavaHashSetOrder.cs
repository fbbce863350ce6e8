namespace KRaftSharp.Schemas.Core;

/// <summary>The order in which Confluent's registry reports names: that of a Java hash set.</summary>
internal static class JavaHashSetOrder
{
    public static IEnumerable<string> Of(IEnumerable<string> names)
    {
        string[] all = [.. names.Distinct()];
        uint buckets = 16;
        while (all.Length > buckets / 4 * 3)
        {
            buckets *= 2;
        }

        return from name in all
               let hash = name.Aggregate(0u, (sum, letter) => (31 * sum) + letter)
               orderby (hash ^ (hash >> 16)) % buckets
               select name;
    }
}
