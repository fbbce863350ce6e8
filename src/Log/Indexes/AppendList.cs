using System.Collections;

namespace KRaftSharp.Log.Indexes;

/// <summary>An immutable list whose longer versions share its array, so that an append seldom copies.</summary>
/// <remarks>One writer, which appends only to the newest version. Any thread reads.</remarks>
internal sealed class AppendList<T>(T[] items, int count) : IReadOnlyList<T>
{
    public static readonly AppendList<T> Empty = new([]);

    public AppendList(T[] all)
        : this(all, all.Length)
    {
    }

    public int Count => count;

    public ReadOnlySpan<T> Span => items.AsSpan(0, count);

    public T this[int index] => Span[index];

    public AppendList<T> With(T last)
    {
        T[] all = items;
        if (count == all.Length)
        {
            Array.Resize(ref all, count + (count / 4) + 1);
        }

        all[count] = last;
        return new(all, count + 1);
    }

    /// <summary>Returns the first items. Fewer than all are copied, because a reader may still use the rest.</summary>
    public AppendList<T> Prefix(int length) => length == count ? this : new(items[..length]);

    public IEnumerator<T> GetEnumerator() => new ArraySegment<T>(items, 0, count).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
