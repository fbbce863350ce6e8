using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Removes repeated branches from combinations. Visits each object once, at any depth.</summary>
internal sealed class DistinctBranches
{
    private readonly Dictionary<JsonMap, int> _numbers = [];
    private readonly Dictionary<string, int> _byText = [];

    public List<JsonShape> Of(CombinationShape shape) =>
    [
        .. shape.Branches.DistinctBy(one =>
            one.Keywords == shape.Keywords ? (object)one : (one.Kind, NumberOf(one.Keywords))),
    ];

    /// <summary>Returns a number that only equal objects share.</summary>
    private int NumberOf(JsonMap map)
    {
        if (!_numbers.TryGetValue(map, out int number))
        {
            string text = JsonShape.KeyOf(map.Convert((_, value) => Flat(value)));
            _byText.TryAdd(text, _byText.Count);
            _numbers[map] = number = _byText[text];
        }

        return number;
    }

    private object? Flat(object? value) => value switch
    {
        JsonMap map => new JsonMap { [""] = NumberOf(map) },
        List<object?> list => list.ConvertAll(Flat),
        _ => value,
    };
}
