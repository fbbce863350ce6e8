// The names of an enclosing namespace are found before those of System.Linq, so no caller has to change.
#pragma warning disable IDE0130
namespace KRaftSharp;
#pragma warning restore IDE0130

/// <summary>Select and Where for the native binary. No package and no other build has them.</summary>
/// <remarks>The framework brings about ten iterator types for each type of element, and the binary unpacks the tables
/// of all types into memory at its start. These bring one, which saves 3 MB in each process.
/// <para>Lists are read by index, as in the framework, so that an element can be replaced meanwhile.</para></remarks>
public static class NativeLinq
{
    public static IEnumerable<TResult> Select<T, TResult>(this IEnumerable<T> source, Func<T, TResult> selector)
    {
        if (source is IList<T> list)
        {
            for (int i = 0; i < list.Count; i++)
            {
                yield return selector(list[i]);
            }

            yield break;
        }

        foreach (T item in source)
        {
            yield return selector(item);
        }
    }

    public static IEnumerable<T> Where<T>(this IEnumerable<T> source, Func<T, bool> predicate)
    {
        if (source is IList<T> list)
        {
            for (int i = 0; i < list.Count; i++)
            {
                T item = list[i];
                if (predicate(item))
                {
                    yield return item;
                }
            }

            yield break;
        }

        foreach (T item in source)
        {
            if (predicate(item))
            {
                yield return item;
            }
        }
    }
}
