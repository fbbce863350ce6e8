using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Removes the repeated branches of a JSON Schema's <c>allOf</c>, <c>anyOf</c> or <c>oneOf</c>. Equal objects
/// get the same number, so each object is visited only once, however deeply it is nested.</summary>
internal sealed class DistinctBranches(WorkLimit limit)
{
    private const int BytesPerObject = 100;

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
            string text = JsonText.Print(JsonText.Sorted(map.Convert((_, value) => Flat(value))));
            limit.Step(4 + (text.Length / 8));
            limit.Hold(BytesPerObject + (sizeof(char) * (long)text.Length));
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
