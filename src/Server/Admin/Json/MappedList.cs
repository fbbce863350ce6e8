using System.Collections;

namespace KRaftSharp.Server.Admin.Json;

/// <summary>A list whose items are built when they are read, so that a response holds only one at a time.</summary>
internal sealed class MappedList<TItem, TView>(IReadOnlyList<TItem> items, Func<TItem, TView> view)
    : IReadOnlyList<TView>
{
    public int Count => items.Count;

    public TView this[int index] => view(items[index]);

    public IEnumerator<TView> GetEnumerator() => items.Select(view).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
