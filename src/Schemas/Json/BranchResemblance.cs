using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Schemas.Json;

/// <summary>Finds the branch of a union that the writer of an invalid value has meant. For
/// <c>{"type":"paid","cents":"450"}</c>, a refusal must name the cents, and not the type that other branches reject.
/// </summary>
/// <remarks>A branch gets points for the constants and the names that the value has, and loses some for those that the
/// value contradicts. The choice affects only the message.</remarks>
internal readonly ref struct BranchResemblance(JsonValues values, WorkLimit limit)
{
    private const int MaxDepth = 3;
    private const int PointsForConstant = 1000;
    private const int PointsForListedValue = 100;
    private const int PointsForWrongConstant = -20;
    private const int PointsForName = 2;

    private readonly JsonValues _values = values;
    private readonly Dictionary<(JsonShape, int, int), double?> _known = [];

    /// <summary>Returns null if no branch has the type of the value.</summary>
    public JsonShape? Choose(CombinationShape union, int value) => Best(union, value, 0).Branch;

    private (JsonShape? Branch, double? Points) Best(CombinationShape union, int value, int depth)
    {
        (JsonShape? Branch, double? Points) best = default;
        foreach (JsonShape branch in union.Branches)
        {
            if (PointsOf(branch, value, depth) is { } points && !(best.Points >= points))
            {
                best = (branch, points);
            }
        }

        return best;
    }

    /// <summary>Returns null if the value itself has another type or constant.</summary>
    private double? PointsOf(JsonShape shape, int value, int depth)
    {
        limit.Move(2);
        return shape switch
        {
            ReferenceShape reference => PointsOnce(reference.Target, value, depth),
            UnevaluatedShape outer => PointsOf(outer.Inner, value, depth),
            CombinationShape { Kind: JsonKind.AllOf } all => Sum(all, value, depth),
            CombinationShape union => Best(union, value, depth).Points,
            EnumShape list when !_values.IsListed(list, value) => null,
            EnumShape list => list.Keys.Count == 1 ? PointsForConstant : PointsForListedValue,
            TypeShape type when !type.Describes(_values.Tokens[value].Type) => type.IsImplied ? 0 : null,
            ObjectShape map when depth < MaxDepth => 1 + PointsOfProperties(map, value, depth),
            ArrayShape array when depth < MaxDepth => 1 + PointsOfItems(array, value, depth),
            TypeShape => 1,
            _ => shape.Kind == JsonKind.False ? null : 0,
        };
    }

    // The first entry ends a cycle of references.
    private double? PointsOnce(JsonShape shape, int value, int depth) => _known.TryAdd((shape, value, depth), 0)
        ? _known[(shape, value, depth)] = PointsOf(shape, value, depth)
        : _known[(shape, value, depth)];

    private double? Sum(CombinationShape all, int value, int depth)
    {
        double? sum = 0;
        foreach (JsonShape part in all.Branches)
        {
            sum += PointsOf(part, value, depth);
        }

        return sum;
    }

    private double PointsOfProperties(ObjectShape shape, int map, int depth)
    {
        JsonTokens tokens = _values.Tokens;
        var members = shape.Members.GetAlternateLookup<ReadOnlySpan<char>>();
        double points = -PointsForName * shape.Required.Count;
        for (int name = map + 1; name < tokens[map].Next; name = tokens[name + 1].Next)
        {
            if (members.TryGetValue(_values.TextOf(name), out (JsonShape? Shape, bool IsRequired) member))
            {
                points += (member.IsRequired ? PointsForName : 0) + PointsOfMember(member.Shape, name + 1, depth);
            }
            else if (shape is { Additional.Kind: JsonKind.False, PatternProperties: [] })
            {
                points -= PointsForName;
            }
        }

        return points;
    }

    // Of a list, the first item is enough.
    private double PointsOfItems(ArrayShape shape, int array, int depth)
    {
        JsonTokens tokens = _values.Tokens;
        double points = 0;
        for (int item = array + 1, index = 0;
            item < tokens[array].Next && index <= shape.Tuple.Count && shape.RuleAt(index) is { } rule;
            item = tokens[item].Next, index++)
        {
            points += PointsOfMember(rule, item, depth);
        }

        return points;
    }

    // A mistake inside a member costs no points, because a mistake is expected in the branch that was meant.
    private double PointsOfMember(JsonShape? rule, int value, int depth) =>
        (rule is null ? 0 : PointsOf(rule, value, depth + 1)) switch
        {
            { } points => PointsForName + Math.Max(points, 0),
            _ when rule!.Kind == JsonKind.False => -PointsForName,
            _ => rule.List is { Keys.Count: 1 } ? PointsForWrongConstant : PointsForName,
        };
}
