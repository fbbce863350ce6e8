using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Simulation.Tiering;

/// <summary>The objects that a fault has removed from the store or cut, with their bytes.</summary>
internal sealed class LostObjects(MemoryStore store)
{
    private static readonly string[] Endings = [ObjectNames.Log, ObjectNames.Indexes, ObjectNames.Manifest];

    private readonly Dictionary<Uuid, (string Key, byte[] Bytes)> _lost = [];
    private readonly List<string> _everLost = [];

    public bool Has(RemoteSegment segment) => _lost.ContainsKey(segment.Id);

    public bool IsNamedIn(string text) => _everLost.Exists(key => text.Contains(key, StringComparison.Ordinal));

    /// <summary>Returns an object as it was written, or null.</summary>
    public byte[]? Written(RemoteSegment segment, string ending)
    {
        string key = ObjectNames.PathOf(segment) + ending;
        return _lost.TryGetValue(segment.Id, out var lost) && lost.Key == key ? lost.Bytes : store[key];
    }

    public void Lose(ObjectName name, Prng random)
    {
        string key = ObjectNames.PathOf(name) + Endings[random.Below(Endings.Length)];
        if (store[key] is { } bytes && _lost.TryAdd(name.SegmentId, (key, bytes)))
        {
            _everLost.Add(key);
            store[key] = random.Below(2) == 0 ? null : bytes[..(bytes.Length / 2)];
        }
    }

    public void PutBack(RemoteSegment segment)
    {
        _lost.Remove(segment.Id, out var lost);
        store[lost.Key] = lost.Bytes;
    }
}
