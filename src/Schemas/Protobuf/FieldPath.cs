using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>The fields from a record down to the value that is being converted. An error names them.</summary>
internal sealed class FieldPath
{
    // A repeated field takes two levels in JSON.
    private const int MaxDepth = (JsonText.MaxDepth / 2) - 1;

    private readonly List<string> _names = [];

    public void Enter(string name) => _names.Add(_names.Count < MaxDepth
        ? name
        : throw new FormatException($"the nesting is deeper than {MaxDepth} fields"));

    public void Leave() => _names.RemoveAt(_names.Count - 1);

    public IReadOnlyList<string> Names => _names;

    public int Depth => _names.Count;

    /// <summary>Returns to an earlier <see cref="Depth"/> after an error.</summary>
    public void LeaveTo(int depth) => _names.RemoveRange(depth, _names.Count - depth);

    public bool IsCauseOf(FormatException error) => _names.Count > 0 && error is not LimitException;

    public FormatException Explain(FormatException error) =>
        new($"field {JsonInput.Brief(string.Join('.', _names.Select(JsonInput.Brief)))}: {error.Message}", error);
}
