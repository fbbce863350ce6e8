using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Json.Patterns;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Validates one document. The keywords "format", "content..." and "unevaluated..." are not checked.</summary>
/// <remarks>The methods take the index of a token, and return false after they have noted the violation. The violation
/// is turned into a message only at the end, because a valid document also violates the branches of an "anyOf" that it
/// does not take.</remarks>
internal ref struct JsonValidator
{
    private const int MaxItemsComparedInPairs = 32;

    private readonly ReadOnlySpan<byte> _utf8;
    private readonly JsonTokens _tokens;
    private readonly WorkLimit _limit;
    private Violation _violation;
    private bool _isInDoubt;

    private JsonValidator(ReadOnlySpan<byte> utf8, JsonTokens tokens, WorkLimit limit)
    {
        _utf8 = utf8;
        (_tokens, _limit) = (tokens, limit);
    }

    /// <summary>Returns the first violation with its place, or null for a valid document.</summary>
    /// <param name="isUserInput">True for text that a person has written: it may have comments, and the result quotes
    /// the wrong value. False for the bytes of a record.</param>
    public static string? Validate(JsonShape root, ReadOnlySpan<byte> utf8, WorkLimit limit, bool isUserInput)
    {
        long held = limit.HeldBytes;
        using JsonTokens tokens = JsonTokens.Rent();
        JsonValidator validator = new(utf8, tokens, limit);
        JsonReaderOptions options = isUserInput ? JsonInput.Options : new() { MaxDepth = JsonText.MaxDepth };
        string? error = tokens.Read(utf8, options, limit)
            ?? (validator.Check(root, 0) ? null : validator.Explain(isUserInput));
        limit.ReleaseTo(held);
        return error;
    }

    private bool Check(JsonShape shape, int value)
    {
        _limit.Move();
        _isInDoubt |= shape.HasUncheckedKeyword;
        return shape switch
        {
            TypeShape type => CheckType(type, value),
            TrivialShape => shape.Kind == JsonKind.True || Fail(new(value)),
            ReferenceShape reference => Check(reference.Target, value),
            CombinationShape combination => CheckBranches(combination, value),
            NegationShape negation => Require(Judge(negation.Negated, value) != true, "not", value),
            ConditionShape choice => Judge(choice.Condition, value) is { } isMet
                ? Check(choice.Branch(isMet), value)
                : Check(choice.Branch(true), value) || Check(choice.Branch(false), value),
            _ => Require(IsListed((EnumShape)shape, value), shape.Kind == JsonKind.Enum ? "enum" : "const", value),
        };
    }

    /// <summary>Like <see cref="Check"/>, but returns null if a keyword that is not checked could decide.</summary>
    /// <remarks>Such a keyword must never cause a refusal. For example, an address seems to match both branches of a
    /// "oneOf" with the formats ipv4 and ipv6.</remarks>
    private bool? Judge(JsonShape shape, int value)
    {
        (bool wasInDoubt, _isInDoubt) = (_isInDoubt, false);
        bool isValid = Check(shape, value);
        bool? verdict = isValid && _isInDoubt ? null : isValid;
        _isInDoubt = wasInDoubt || verdict is null;
        return verdict;
    }

    private bool Require(bool isValid, string keyword, int value) => isValid || Fail(new(value, Keyword: keyword));

    private bool Fail(Violation violation)
    {
        _violation = violation;
        return false;
    }

    private readonly ReadOnlySpan<byte> Raw(int value) => _utf8.Slice(_tokens[value].Start, _tokens[value].Length);

    /// <summary>Parses a value again, for the rare comparisons of arrays, objects and long numbers.</summary>
    private readonly JsonElement ElementOf(int value)
    {
        _limit.Step(4 + _tokens[value].Next - value);
        _limit.Scan(_tokens[value].Length);
        return JsonElement.Parse(
            Raw(value), new() { MaxDepth = JsonText.MaxDepth, CommentHandling = JsonCommentHandling.Skip });
    }

    private readonly ComparableNumber NumberOf(int value)
    {
        _limit.Move(2 + (_tokens[value].Length / 4));
        return ComparableNumber.Read(Raw(value));
    }

    private readonly ReadOnlySpan<char> TextOf(int value)
    {
        _limit.Move(1 + (_tokens[value].Count / 16));
        return _tokens.TextOf(value);
    }

    private readonly bool IsListed(EnumShape shape, int value)
    {
        switch (_tokens[value].Type)
        {
            case JsonTokenType.String or JsonTokenType.PropertyName:
                return shape.Texts.GetAlternateLookup<ReadOnlySpan<char>>().Contains(TextOf(value));
            case JsonTokenType.Number when NumberOf(value).Small is { } number:
                return shape.SmallNumbers.Contains(number);
            case JsonTokenType.True or JsonTokenType.False or JsonTokenType.Null:
                return shape.Keys.Contains(JsonKeys.OfLiteral(_tokens[value].Type));
            case var _ when _tokens[value].Next - value > shape.MaxKeyLength:
                return false; // Each token adds to the length of a key.
            default:
                long held = _limit.HeldBytes;
                bool isListed = shape.Keys.Contains(JsonKeys.Of(ElementOf(value), _limit, shape.MaxKeyLength));
                _limit.ReleaseTo(held);
                return isListed;
        }
    }

    private bool CheckBranches(CombinationShape shape, int value)
    {
        (int accepted, int certain) = (0, 0);
        Violation? inner = null;
        foreach (JsonShape branch in shape.Branches)
        {
            bool? verdict = Judge(branch, value);
            bool isValid = verdict != false;
            if ((shape.Kind, isValid) is (JsonKind.AllOf, false) or (JsonKind.AnyOf, true))
            {
                return isValid;
            }

            accepted += isValid ? 1 : 0;
            certain += verdict == true ? 1 : 0;
            inner ??= !isValid && (_violation.Token != value || _violation.Required is not null) ? _violation : null;
        }

        if (shape.Kind == JsonKind.AllOf || (accepted > 0 && certain <= 1))
        {
            return true;
        }

        // If no branch accepts the value, prefer a violation inside a branch. It names the wrong field, which helps the
        // user more than the keyword "anyOf" or "oneOf".
        return Fail(
            (accepted == 0 ? inner : null) ?? new(value, Keyword: shape.Kind == JsonKind.OneOf ? "oneOf" : "anyOf"));
    }

    private bool CheckType(TypeShape shape, int value) => (shape.Kind, _tokens[value].Type) switch
    {
        (JsonKind.Null, JsonTokenType.Null) or (JsonKind.Boolean, JsonTokenType.True or JsonTokenType.False) => true,
        (JsonKind.String, JsonTokenType.String or JsonTokenType.PropertyName) => CheckString((StringShape)shape, value),
        (JsonKind.Number, JsonTokenType.Number) => CheckNumber((NumberShape)shape, value),
        (JsonKind.Array, JsonTokenType.StartArray) => CheckArray((ArrayShape)shape, value),
        (JsonKind.Object, JsonTokenType.StartObject) => CheckObject((ObjectShape)shape, value),
        _ => shape.IsImplied || Fail(new(value, Type: shape)),
    };

    private bool CheckRange(JsonBound[] range, in ComparableNumber size, int value)
    {
        foreach (JsonBound bound in range)
        {
            if (!bound.Allows(size))
            {
                return Fail(new(value, Keyword: bound.Keyword));
            }
        }

        return true;
    }

    private bool CheckCount(JsonBound[] range, int count, int value) =>
        range.Length == 0 || CheckRange(range, new(count), value);

    private bool CheckString(StringShape shape, int value)
    {
        if (shape is { Range: [], Pattern: null })
        {
            return true;
        }

        ReadOnlySpan<char> text = TextOf(value);
        int codePoints = text.Length;
        foreach (char letter in text)
        {
            codePoints -= char.IsLowSurrogate(letter) ? 1 : 0;
        }

        return CheckCount(shape.Range, codePoints, value)
            && Require(shape.Pattern?.Matches(text, _limit) != false, "pattern", value);
    }

    private bool CheckNumber(NumberShape shape, int value)
    {
        _limit.Move(_tokens[value].Length / 64);
        if (shape is { Range: [], Units: [] } && !(shape.IsInteger && Raw(value).ContainsAny(".eE"u8)))
        {
            return true;
        }

        ComparableNumber number = NumberOf(value);
        return Require(!shape.IsInteger || number.IsInteger, "type", value)
            && CheckRange(shape.Range, number, value)
            && Require(shape.Units is not [var unit] || NumberShape.Divides(unit, number, _limit), "multipleOf", value);
    }

    private bool CheckArray(ArrayShape shape, int array) =>
        CheckCount(shape.Range, _tokens[array].Count, array)
        && Require(!shape.IsUnique || AreUnique(array), "uniqueItems", array)
        && (shape.Contains is not { } wanted || CheckContains(shape, wanted, array))
        && CheckItems(shape, array);

    private readonly bool AreUnique(int array)
    {
        int end = _tokens[array].Next;
        bool areFewTexts = _tokens[array].Count <= MaxItemsComparedInPairs;
        for (int item = array + 1; areFewTexts && item < end; item++)
        {
            areFewTexts = _tokens[item].Type == JsonTokenType.String;
        }

        if (!areFewTexts)
        {
            return JsonKeys.AreUnique(ElementOf(array), _limit);
        }

        for (int item = array + 1; item < end; item++)
        {
            for (int other = item + 1; other < end; other++)
            {
                if (TextOf(item).SequenceEqual(_tokens.TextOf(other)))
                {
                    return false;
                }
            }
        }

        return true;
    }

    private bool CheckContains(ArrayShape shape, JsonShape wanted, int array)
    {
        (int found, int certain) = (0, 0);
        for (int item = array + 1; item < _tokens[array].Next; item = _tokens[item].Next)
        {
            bool? verdict = Judge(wanted, item);
            found += verdict != false ? 1 : 0;
            certain += verdict == true ? 1 : 0;
        }

        foreach (JsonBound bound in shape.ContainsRange)
        {
            if (!bound.Allows(new(bound.Sign > 0 ? found : certain)))
            {
                return Fail(new(array, Keyword: bound.Keyword));
            }
        }

        return Require(found > 0 || shape.Bound("minContains") is not null, "contains", array);
    }

    private bool CheckItems(ArrayShape shape, int array)
    {
        JsonShape? rest = shape.Tuple.Count > 0 ? shape.Additional : shape.Items;
        for (int item = array + 1, index = 0; item < _tokens[array].Next; item = _tokens[item].Next, index++)
        {
            if ((index < shape.Tuple.Count ? shape.Tuple[index] : rest) is not { } rule)
            {
                break;
            }

            if (!Check(rule, item))
            {
                return false;
            }
        }

        return true;
    }

    private bool CheckObject(ObjectShape shape, int map)
    {
        var members = shape.Members.GetAlternateLookup<ReadOnlySpan<char>>();
        (int missing, bool hasRulesForNames) = (shape.Required.Count, shape.HasRulesForNames);
        bool isValid = CheckCount(shape.Range, _tokens[map].Count, map);
        for (int name = map + 1; isValid && name < _tokens[map].Next; name = _tokens[name + 1].Next)
        {
            members.TryGetValue(TextOf(name), out (JsonShape? Shape, bool IsRequired) member);
            missing -= member.IsRequired ? 1 : 0;
            bool isMatched = false;
            isValid = (!hasRulesForNames || CheckName(shape, map, name, out isMatched))
                && ((member.Shape ?? (isMatched ? null : shape.Additional)) is not { } own || Check(own, name + 1));
        }

        return isValid && (missing == 0 || Fail(new(map, Required: shape.Required)));
    }

    /// <param name="isMatched">True if a pattern of "patternProperties" matches the name.</param>
    private bool CheckName(ObjectShape shape, int map, int name, out bool isMatched)
    {
        ReadOnlySpan<char> text = TextOf(name);
        isMatched = false;
        foreach ((EcmaPattern pattern, JsonShape rule) in shape.PatternProperties)
        {
            bool matches = pattern.Matches(text, _limit);
            if (matches && !Check(rule, name + 1))
            {
                return false;
            }

            isMatched |= matches;
        }

        return (shape.PropertyNames is not { } allowed || Check(allowed, name))
            && (Find(shape.DependentNames, text) is not { } names || CheckDependents(names, map, name))
            && (Find(shape.DependentShapes, text) is not { } dependent || Check(dependent, map));
    }

    private bool CheckDependents(HashSet<string> names, int map, int cause)
    {
        int missing = names.Count;
        for (int name = map + 1; missing > 0 && name < _tokens[map].Next; name = _tokens[name + 1].Next)
        {
            missing -= names.GetAlternateLookup<ReadOnlySpan<char>>().Contains(TextOf(name)) ? 1 : 0;
        }

        return missing == 0 || Fail(new(cause, Required: names));
    }

    private static T? Find<T>(Dictionary<string, T> byName, ReadOnlySpan<char> name)
        where T : class =>
        byName.Count > 0 && byName.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out T? found)
            ? found
            : null;

    private readonly string Explain(bool quotesValue)
    {
        int token = _violation.Token;
        string value = _tokens[token].Type switch
        {
            JsonTokenType.StartObject => "an object",
            JsonTokenType.StartArray => "an array",
            _ when quotesValue => ElementOf(token).Describe(),
            JsonTokenType.Number => "a number",
            JsonTokenType.True or JsonTokenType.False => "a boolean",
            JsonTokenType.Null => "null",
            _ => "a string",
        };
        return _limit.Charge(_tokens.PathOf(token) + _violation switch
        {
            { Keyword: { } keyword } => $"{value} violates '{keyword}'",
            { Type: NumberShape { IsInteger: true } } => $"{value} is not of type integer",
            { Type: { } type } => $"{value} is not of type {type.Kind.Lower()}",
            { Required: { } names } => $"property {JsonInput.Brief(FirstMissing(names, token))} is missing",
            _ => "the schema does not allow it",
        });
    }

    private readonly string FirstMissing(HashSet<string> names, int cause)
    {
        int map = _tokens[cause].Type == JsonTokenType.PropertyName ? _tokens[cause].Parent : cause;
        HashSet<string> present = [];
        for (int name = map + 1; name < _tokens[map].Next; name = _tokens[name + 1].Next)
        {
            present.Add(_tokens.TextOf(name).ToString());
        }

        return names.First(name => !present.Contains(name));
    }

    /// <summary>The token that is wrong, and at most one of three reasons.</summary>
    private readonly record struct Violation(
        int Token, string? Keyword = null, TypeShape? Type = null, HashSet<string>? Required = null);
}

/// <summary>Checks that bytes are a document of a JSON Schema.</summary>
internal sealed class JsonPayload(JsonShape root, string? title) : PayloadType(title)
{
    public override string? Check(ReadOnlySpan<byte> payload, WorkLimit limit, bool isStrict = false) =>
        JsonValidator.Validate(root, payload, limit, isUserInput: false);
}
