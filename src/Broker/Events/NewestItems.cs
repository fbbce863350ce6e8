using System.Diagnostics.CodeAnalysis;

namespace KRaftSharp.Broker.Events;

/// <summary>A queue that drops its oldest items to stay within a count and a size. Not thread-safe.</summary>
internal sealed class NewestItems<T>(int maxCount, long maxBytes)
{
    private readonly Queue<(T Item, long Bytes)> _items = [];
    private long _bytes;

    /// <summary>The items, oldest first.</summary>
    public IEnumerable<T> Items => _items.Select(static one => one.Item);

    /// <summary>True once an item had to make room.</summary>
    public bool HasDropped { get; private set; }

    public void Add(T item, long bytes)
    {
        _items.Enqueue((item, bytes));
        _bytes += bytes;
        while (_items.Count > maxCount || _bytes > maxBytes)
        {
            HasDropped = TryTake(out _);
        }
    }

    /// <summary>Removes the oldest item. Returns false if there is none.</summary>
    public bool TryTake([MaybeNullWhen(false)] out T item)
    {
        bool isFound = _items.TryDequeue(out (T Item, long Bytes) oldest);
        _bytes -= oldest.Bytes;
        item = oldest.Item;
        return isFound;
    }
}
