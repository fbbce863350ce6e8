using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Schemas.Json;

/// <summary>Why a value that has passed may still be invalid.</summary>
[Flags]
internal enum Doubt : byte
{
    None = 0,

    /// <summary>A keyword was not checked, or a serializer's form was tolerated. The value is accepted.</summary>
    Unchecked = 1,

    /// <summary>A pattern could not be applied. The value is refused with that reason.</summary>
    Unsupported = 2,
}

/// <summary>The results of the costly checks in one document. Twelve branches of a recursive union would otherwise
/// check the same children twelve times at each level. A thread uses its memo again for the next document.</summary>
internal sealed class JsonMemo : IDisposable
{
    private const int BytesPerResult = 160;
    private const int MaxKeptEntries = 4096;

    private readonly Dictionary<(JsonShape, int), (JsonViolation?, Doubt)> _results = [];
    private readonly Stack<HashSet<JsonShape>> _idleSets = [];

    // A check moves forward through the document, so most tokens lie behind this one and need no lookup.
    private int _lastToken = -1;

    [field: ThreadStatic]
    private static JsonMemo? Idle { get; set; }

    public static JsonMemo Rent()
    {
        JsonMemo memo = Idle ?? new();
        Idle = null;
        return memo;
    }

    public void Dispose()
    {
        Idle = _results.Count <= MaxKeptEntries ? this : null;
        _results.Clear();
        _lastToken = -1;
    }

    public bool TryRecall(JsonShape shape, int value, out (JsonViolation? Violation, Doubt Doubt) result)
    {
        result = default;
        return value <= _lastToken && _results.TryGetValue((shape, value), out result);
    }

    public void Remember(JsonShape shape, int value, JsonViolation? violation, Doubt doubt, WorkLimit limit)
    {
        limit.Hold(BytesPerResult);
        _results[(shape, value)] = (violation, doubt);
        _lastToken = Math.Max(_lastToken, value);
    }

    public HashSet<JsonShape> RentSet() => _idleSets.TryPop(out HashSet<JsonShape>? set) ? set : [];

    public void Return(HashSet<JsonShape> set)
    {
        if (set.Count <= MaxKeptEntries)
        {
            set.Clear();
            _idleSets.Push(set);
        }
    }
}
