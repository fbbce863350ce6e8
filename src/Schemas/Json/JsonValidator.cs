using System.Runtime.CompilerServices;
using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Json.Patterns;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Validates one document. The keywords "format" and "content..." are not checked.</summary>
/// <remarks>The methods take the index of a token, and return false after they have noted the violation. The violation
/// is turned into a message only at the end, because a valid document also violates the branches of an "anyOf" that it
/// does not take.</remarks>
internal ref struct JsonValidator
{
    // A cheaper check is repeated, because remembering it would cost a good part of that.
    private const int MinRememberedSteps = 16;

    private readonly JsonValues _values;
    private readonly JsonTokens _tokens;
    private readonly WorkLimit _limit;
    private readonly bool _asSerializers;
    private JsonViolation _violation;
    private Doubt _doubt;
    private string? _patternError;
    private JsonMemo? _memo;
    private long _rememberedSteps;

    // The objects that an earlier version describes: while that version is checked, and afterwards.
    private HashSet<int>? _described;
    private HashSet<int>? _excused;

    // The value that is being tried against a branch or a condition, and the names at which its tags were last found.
    private int _judged = -1;
    private InlineArray4<int> _tagNames;

    private JsonValidator(ReadOnlySpan<byte> utf8, JsonTokens tokens, WorkLimit limit, bool asSerializers)
    {
        _values = new(utf8, tokens, limit);
        (_tokens, _limit, _asSerializers) = (tokens, limit, asSerializers);
    }

    private JsonMemo Memo => _memo ??= JsonMemo.Rent();

    /// <summary>Returns the first violation with its place, or null for a valid document.</summary>
    /// <param name="isUserInput">True for text that a person has written: it may have comments, and the result quotes
    /// the wrong value. False for the bytes of a record.</param>
    /// <param name="asSerializers">True to tolerate two readings of the serializers for Java and .NET: <c>$</c> also
    /// matches before a last line end, and 20.0 need not be an integer.</param>
    /// <param name="earlier">An earlier version that accepts the document. An object that it describes may then lack a
    /// required property, and have an unlisted one. Each listed property that is present must still be valid.</param>
    /// <exception cref="FormatException">The limit is exceeded, or the verdict depends on an unsupported pattern.
    /// </exception>
    public static Misfit? Validate(
        JsonShape root, ReadOnlySpan<byte> utf8, WorkLimit limit, bool isUserInput, bool asSerializers = false,
        JsonShape? earlier = null)
    {
        long held = limit.HeldBytes;
        using JsonTokens tokens = JsonTokens.Rent();
        JsonValidator validator = new(utf8, tokens, limit, asSerializers);
        JsonReaderOptions options = isUserInput ? JsonInput.Options : new() { MaxDepth = JsonText.MaxDepth };
        Misfit? error = tokens.Read(utf8, options, limit) is { } syntax
            ? syntax
            : validator.FindMisfit(root, earlier, isUserInput);
        validator._memo?.Dispose();
        limit.ReleaseTo(held);
        return error is null && (validator._doubt & Doubt.Unsupported) != 0
            ? throw new FormatException(validator._patternError)
            : error;
    }

    private bool CheckDocument(JsonShape root, JsonShape? earlier)
    {
        if (earlier is not null)
        {
            _described = [0];
            Check(earlier, 0);
            _excused = _described;
            _described = null;
            _doubt = Doubt.None;
        }

        return Check(root, 0);
    }

    // The doubt keeps the excuse from fulfilling the condition of an "if" or a "not".
    private bool Excuses(int map) => _excused?.Contains(map) == true && Pass(Doubt.Unchecked);

    private Misfit? FindMisfit(JsonShape root, JsonShape? earlier, bool quotesValue)
    {
        if (CheckDocument(root, earlier))
        {
            return null;
        }

        while (_violation.Shape is CombinationShape { IsTypeList: false } union
            && new BranchResemblance(_values, _limit).Choose(union, _violation.Token) is { } branch)
        {
            Judge(branch, _violation.Token);
        }

        return new(_limit.Charge(_violation.Describe(_values, quotesValue)), _violation.PathIn(_values.Tokens));
    }

    private bool Check(JsonShape shape, int value)
    {
        _limit.Move();
        _doubt |= shape.Doubt;
        return shape.Kind switch
        {
            JsonKind.True => true,
            JsonKind.False => Fail(value),
            JsonKind.Reference => CheckOnce(((ReferenceShape)shape).Target, value),
            JsonKind.Unevaluated => CheckUnevaluated((UnevaluatedShape)shape, value),
            JsonKind.AllOf => CheckAll((CombinationShape)shape, value),
            JsonKind.AnyOf or JsonKind.OneOf => CheckUnion((CombinationShape)shape, value),
            JsonKind.Not => Require(Judge(((NegationShape)shape).Negated, value) != true, "not", value),
            JsonKind.If => CheckCondition((ConditionShape)shape, value),
            JsonKind.Enum or JsonKind.Const => CheckList((EnumShape)shape, value),
            _ => CheckType(shape, value),
        } || (shape.ToleratesNull && _tokens[value].Type == JsonTokenType.Null && Pass(Doubt.Unchecked));
    }

    /// <summary>Like <see cref="Check"/>, but returns null if a keyword that is not checked could decide.</summary>
    /// <remarks>Such a keyword must never cause a refusal. For example, an address seems to match both branches of a
    /// "oneOf" with the formats ipv4 and ipv6.</remarks>
    private bool? Judge(JsonShape shape, int value)
    {
        (Doubt outer, int judged, _doubt, _judged) = (_doubt, _judged, Doubt.None, value);
        bool isValid = Check(shape, value);
        Doubt own = isValid ? _doubt : Doubt.None;
        (_doubt, _judged) = (outer | own, judged);
        return own == Doubt.None ? isValid : null;
    }

    /// <summary>Like <see cref="Check"/>, but does not repeat a costly check. Only references can lead to one shape on
    /// several ways, so this keeps the work within the size of the document times that of the schema.</summary>
    private bool CheckOnce(JsonShape shape, int value)
    {
        if (_memo is not null && _memo.TryRecall(shape, value, out var known))
        {
            _limit.Move(2);
            _violation = known.Violation ?? _violation;
            return known.Violation is null && Pass(known.Doubt);
        }

        (Doubt outer, long start, _doubt) = (_doubt, _limit.UsedSteps - _rememberedSteps, Doubt.None);
        bool isValid = Check(shape, value);
        long steps = _limit.UsedSteps - _rememberedSteps - start;
        if (steps >= MinRememberedSteps)
        {
            Memo.Remember(shape, value, isValid ? null : _violation, _doubt, _limit);
            _rememberedSteps += steps;
        }

        _doubt |= outer;
        return isValid;
    }

    private bool Require(bool isValid, string keyword, int value) => isValid || Fail(value, keyword);

    private bool Fail(int token, string? keyword = null, JsonShape? shape = null, HashSet<string>? required = null)
    {
        _violation = new(token, keyword, shape, required);
        return false;
    }

    private bool Pass(Doubt doubt)
    {
        _doubt |= doubt;
        return true;
    }

    /// <summary>Returns null for an unsupported pattern. That must not end the check, because a later name can still
    /// rule out the branch that has the pattern.</summary>
    private bool? Matches(EcmaPattern pattern, ReadOnlySpan<char> text)
    {
        if (pattern.Error is null)
        {
            return pattern.Matches(text, _limit);
        }

        _limit.Move();
        (_patternError, _doubt) = (pattern.Error, _doubt | Doubt.Unsupported);
        return null;
    }

    private bool CheckList(EnumShape shape, int value) =>
        Require(_values.IsListed(shape, value), shape.Kind == JsonKind.Enum ? "enum" : "const", value);

    private bool CheckCondition(ConditionShape shape, int value) => Judge(shape.Condition, value) is { } isMet
        ? Check(shape.Branch(isMet), value)
        : Judge(shape.Branch(true), value) != false || Check(shape.Branch(false), value);

    private bool CheckAll(CombinationShape shape, int value)
    {
        foreach (JsonShape part in shape.Branches)
        {
            if (!Check(part, value))
            {
                return false;
            }
        }

        return true;
    }

    private bool CheckUnion(CombinationShape shape, int value)
    {
        if (shape.IsTypeList)
        {
            return CheckTypes(shape, value);
        }

        // The most common union only adds null to a schema.
        if (shape.Branches is [var first, var second] && (first.Kind == JsonKind.Null || second.Kind == JsonKind.Null)
            && _tokens[value].Type != JsonTokenType.Null)
        {
            return Check(first.Kind == JsonKind.Null ? second : first, value);
        }

        return shape.Kind == JsonKind.AnyOf ? CheckAny(shape, value) : CheckOne(shape, value);
    }

    /// <summary>A branch that passes only because its pattern is unsupported does not end the check, because the
    /// value is certain to be valid if another branch takes it.</summary>
    private bool CheckAny(CombinationShape shape, int value)
    {
        (Doubt outer, Doubt undecided) = (_doubt, Doubt.None);
        foreach (JsonShape branch in shape.Branches)
        {
            _doubt = Doubt.None;
            if (Judge(branch, value) != false && (_doubt & Doubt.Unsupported) == 0)
            {
                return Pass(outer);
            }

            undecided |= _doubt;
        }

        _doubt = outer | undecided;
        return undecided != Doubt.None || Fail(value, "anyOf", shape);
    }

    private bool CheckOne(CombinationShape shape, int value)
    {
        (int accepted, int certain) = (0, 0);
        foreach (JsonShape branch in shape.Branches)
        {
            bool? verdict = Judge(branch, value);
            accepted += verdict != false ? 1 : 0;
            certain += verdict == true ? 1 : 0;
        }

        return accepted > 0 ? Require(certain <= 1, "oneOf", value) : Fail(value, "oneOf", shape);
    }

    private bool CheckTypes(CombinationShape list, int value)
    {
        bool hasType = false;
        foreach (JsonShape type in list.Branches)
        {
            bool describes = ((TypeShape)type).Describes(_tokens[value].Type);
            if (describes && Check(type, value))
            {
                return true;
            }

            hasType |= describes;
        }

        return !hasType && Fail(value, shape: list);
    }

    private bool CheckType(JsonShape shape, int value) => (shape.Kind, _tokens[value].Type) switch
    {
        (JsonKind.Null, JsonTokenType.Null) or (JsonKind.Boolean, JsonTokenType.True or JsonTokenType.False) => true,
        (JsonKind.String, JsonTokenType.String or JsonTokenType.PropertyName) => CheckString((StringShape)shape, value),
        (JsonKind.Number, JsonTokenType.Number) => CheckNumber((NumberShape)shape, value),
        (JsonKind.Array, JsonTokenType.StartArray) => CheckArray((ArrayShape)shape, value),
        (JsonKind.Object, JsonTokenType.StartObject) => CheckObject((ObjectShape)shape, value),
        _ => ((TypeShape)shape).IsImplied || Fail(value, shape: shape),
    };

    private bool CheckRange(JsonBound[] range, in ComparableNumber size, int value)
    {
        foreach (JsonBound bound in range)
        {
            if (!bound.Allows(size))
            {
                return Fail(value, bound.Keyword);
            }
        }

        return true;
    }

    private bool CheckCount(JsonBound[] range, int count, int value) =>
        range.Length == 0 || CheckRange(range, new(count), value);

    private bool CheckString(StringShape shape, int value) =>
        (shape.Range.Length == 0 || CheckRange(shape.Range, new(_values.CodePointsOf(value)), value))
        && (shape.Pattern is null || Require(Passes(shape.Pattern, _values.TextOf(value)), "pattern", value));

    private bool Passes(EcmaPattern pattern, ReadOnlySpan<char> text) => Matches(pattern, text) != false
        || (_asSerializers && pattern.HasLooseEnd && text is [.., '\n' or '\r' or '\u0085' or '\u2028' or '\u2029']
            && pattern.Matches(text[..^(text.EndsWith("\r\n") ? 2 : 1)], _limit) && Pass(Doubt.Unchecked));

    private bool CheckNumber(NumberShape shape, int value)
    {
        _limit.Move(_tokens[value].Length / 64);
        bool mayBeFraction = shape.IsInteger && _values.Raw(value).ContainsAny(".eE"u8);
        if (shape is { Range: [], Units: [] } && !mayBeFraction)
        {
            return true;
        }

        _doubt |= mayBeFraction && _asSerializers ? Doubt.Unchecked : Doubt.None;
        ComparableNumber number = _values.NumberOf(value);
        return Require(!shape.IsInteger || number.IsInteger, "type", value)
            && CheckRange(shape.Range, number, value)
            && Require(shape.Units is not [var unit] || NumberShape.Divides(unit, number, _limit), "multipleOf", value);
    }

    private bool CheckArray(ArrayShape shape, int array) =>
        CheckCount(shape.Range, _tokens[array].Count, array)
        && Require(!shape.IsUnique || _values.AreUnique(array), "uniqueItems", array)
        && (shape.Contains is not { } wanted || CheckContains(shape, wanted, array))
        && CheckItems(shape, array);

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
                return Fail(array, bound.Keyword);
            }
        }

        return Require(found > 0 || shape.Bound("minContains") is not null, "contains", array);
    }

    private bool CheckItems(ArrayShape shape, int array)
    {
        for (int item = array + 1, index = 0; item < _tokens[array].Next; item = _tokens[item].Next, index++)
        {
            if (shape.RuleAt(index) is not { } rule)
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
        _described?.Add(map);
        if (map == _judged && !CheckTags(shape, map))
        {
            return false;
        }

        var members = shape.Members.GetAlternateLookup<ReadOnlySpan<char>>();
        (int missing, bool hasRulesForNames) = (shape.Required.Count, shape.HasRulesForNames);
        bool isValid = CheckCount(shape.Range, _tokens[map].Count, map);
        for (int name = map + 1; isValid && name < _tokens[map].Next; name = _tokens[name + 1].Next)
        {
            members.TryGetValue(_values.TextOf(name), out (JsonShape? Shape, bool IsRequired) member);
            missing -= member.IsRequired ? 1 : 0;
            bool isMatched = false;
            isValid = (!hasRulesForNames || CheckName(shape, map, name, out isMatched))
                && ((member.Shape ?? (isMatched ? null : shape.Additional)) is not { } own || Check(own, name + 1)
                    || (member.Shape is null && Excuses(map)));
        }

        return isValid && (missing == 0 || Excuses(map) || Fail(map, required: shape.Required));
    }

    /// <summary>Rules out a branch by a constant such as "type", wherever that name stands in the object.</summary>
    private bool CheckTags(ObjectShape shape, int map)
    {
        for (int i = 0; i < shape.Tags.Length; i++)
        {
            (string text, EnumShape list) = shape.Tags[i];
            int name = _tagNames[i] = _values.FindName(map, text, _tagNames[i]);

            // A schema around the list may tolerate a null.
            if (name > 0 && _tokens[name + 1].Type != JsonTokenType.Null && !CheckList(list, name + 1))
            {
                return false;
            }
        }

        return true;
    }

    /// <param name="isMatched">True if a pattern of "patternProperties" matches the name.</param>
    private bool CheckName(ObjectShape shape, int map, int name, out bool isMatched)
    {
        ReadOnlySpan<char> text = _values.TextOf(name);
        isMatched = false;
        foreach ((EcmaPattern pattern, JsonShape rule) in shape.PatternProperties)
        {
            bool? matches = Matches(pattern, text);
            if (matches == true && !Check(rule, name + 1))
            {
                return false;
            }

            isMatched |= matches != false;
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
            missing -= names.GetAlternateLookup<ReadOnlySpan<char>>().Contains(_values.TextOf(name)) ? 1 : 0;
        }

        return missing == 0 || Excuses(map) || Fail(cause, required: names);
    }

    private static T? Find<T>(Dictionary<string, T> byName, ReadOnlySpan<char> name)
        where T : class =>
        byName.Count > 0 && byName.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out T? found)
            ? found
            : null;

    private bool CheckUnevaluated(UnevaluatedShape shape, int value)
    {
        bool isValid = Check(shape.Inner, value);
        if (!isValid || shape.RuleFor(_tokens[value].Type) is not { Kind: not JsonKind.True } rule)
        {
            return isValid;
        }

        HashSet<JsonShape> applied = Memo.RentSet();
        bool areAllEvaluated = Collect(shape.Inner, value, applied);
        for (int token = value + 1, index = 0; isValid && !areAllEvaluated && token < _tokens[value].Next; index++)
        {
            int member = _tokens[token].Type == JsonTokenType.PropertyName ? token + 1 : token;
            isValid = IsEvaluated(applied, token, index) || Check(rule, member);
            token = _tokens[member].Next;
        }

        Memo.Return(applied);
        return isValid;
    }

    /// <summary>Adds a shape that a container has passed, and those inside it that the same container has passed.
    /// Returns true as soon as one of them evaluates all members.</summary>
    private bool Collect(JsonShape shape, int value, HashSet<JsonShape> applied)
    {
        _limit.Move(2);
        JsonTokenType type = _tokens[value].Type;
        return shape switch
        {
            ReferenceShape { Target: var target } => applied.Add(shape) && Collect(target, value, applied),
            UnevaluatedShape outer => outer.RuleFor(type) is not null || Collect(outer.Inner, value, applied),
            CombinationShape combination => CollectBranches(combination, value, applied),
            ConditionShape choice => CollectCondition(choice, value, applied),
            ContainerShape container when container.Describes(type) && applied.Add(shape) =>
                container.EvaluatesAll || (shape is ObjectShape map && CollectDependents(map, value, applied)),
            _ => false,
        };
    }

    private bool CollectBranches(CombinationShape shape, int value, HashSet<JsonShape> applied)
    {
        foreach (JsonShape branch in shape.Branches)
        {
            bool hasPassed = shape.Kind == JsonKind.AllOf || shape.IsTypeList || Judge(branch, value) != false;
            if (hasPassed && Collect(branch, value, applied))
            {
                return true;
            }
        }

        return false;
    }

    // If the condition is in doubt, each branch that the value passes counts.
    private bool CollectCondition(ConditionShape shape, int value, HashSet<JsonShape> applied)
    {
        bool? isMet = Judge(shape.Condition, value);
        return ((isMet ?? Judge(shape.Branch(true), value) != false)
                && (Collect(shape.Condition, value, applied) || Collect(shape.Branch(true), value, applied)))
            || ((!isMet ?? Judge(shape.Branch(false), value) != false) && Collect(shape.Branch(false), value, applied));
    }

    private bool CollectDependents(ObjectShape shape, int map, HashSet<JsonShape> applied)
    {
        foreach ((string name, JsonShape dependent) in shape.DependentShapes)
        {
            if (_values.FindName(map, name) > 0 && Collect(dependent, map, applied))
            {
                return true;
            }
        }

        return false;
    }

    /// <param name="token">The name of a property, or an item.</param>
    private bool IsEvaluated(HashSet<JsonShape> applied, int token, int index)
    {
        foreach (JsonShape shape in applied)
        {
            _limit.Move();
            if (shape switch
            {
                ObjectShape map => Names(map, _values.TextOf(token)),
                ArrayShape array => index < array.Tuple.Count
                    || (array is { ContainsEvaluates: true, Contains: { } wanted } && Judge(wanted, token) != false),
                _ => false,
            })
            {
                return true;
            }
        }

        return false;
    }

    private bool Names(ObjectShape shape, ReadOnlySpan<char> name)
    {
        bool isNamed = Find(shape.Properties, name) is not null;
        for (int i = 0; !isNamed && i < shape.PatternProperties.Count; i++)
        {
            isNamed = Matches(shape.PatternProperties[i].Pattern, name) != false;
        }

        return isNamed;
    }
}
