namespace KRaftSharp.Protocol.Primitives;

/// <summary>A few objects that one owner uses again in its next round. Not thread-safe.</summary>
public sealed class Spares<T>
    where T : class
{
    // A round with more elements carries enough records to pay for new objects.
    private const int MaxCount = 16;

    private Stack<T>? _items;

    /// <summary>Returns an object with the values of its last use, or null if there is none.</summary>
    public T? Take() => _items is { Count: > 0 } ? _items.Pop() : null;

    /// <summary>Empties a list and keeps its first elements. No other code may use them any longer.</summary>
    public void Collect(List<T> used)
    {
        _items ??= new Stack<T>();
        for (int i = 0; i < used.Count && _items.Count < MaxCount; i++)
        {
            _items.Push(used[i]);
        }

        used.Clear();
        used.Capacity = Math.Min(used.Capacity, MaxCount);
    }
}
