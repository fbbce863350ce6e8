using System.Text.Json;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>The token that is wrong, and the reason. Without a reason, the schema allows no value there.</summary>
/// <param name="Shape">The type or the list of types that the value lacks, or the union of which no branch accepts it.
/// </param>
/// <param name="Required">The names of which the object lacks one.</param>
internal readonly record struct JsonViolation(
    int Token, string? Keyword = null, JsonShape? Shape = null, HashSet<string>? Required = null)
{
    public string Describe(JsonValues values, bool quotesValue)
    {
        string value = values.Tokens[Token].Type switch
        {
            JsonTokenType.StartObject => "an object",
            JsonTokenType.StartArray => "an array",
            _ when quotesValue => values.ElementOf(Token).Describe(),
            JsonTokenType.Number => "a number",
            JsonTokenType.True or JsonTokenType.False => "a boolean",
            JsonTokenType.Null => "null",
            _ => "a string",
        };
        return values.Tokens.PathOf(Token) + this switch
        {
            { Keyword: "oneOf", Shape: null } => $"{value} violates 'oneOf': it matches more than one branch",
            { Keyword: { } keyword } => $"{value} violates '{keyword}'",
            { Shape: { } type } => $"{value} is not of type {NameOf(type)}",
            { Required: { } names } => $"property {JsonInput.Brief(FirstMissing(names, values.Tokens))} is missing",
            _ => "the schema does not allow it",
        };
    }

    /// <summary>Returns the names of the properties that lead to the wrong or missing value.</summary>
    public string[] PathIn(JsonTokens tokens)
    {
        Stack<string> names = new(Required is null ? [] : [FirstMissing(Required, tokens)]);
        for (int at = Required is null ? Token : MapOf(tokens); tokens[at].Parent >= 0; at = tokens[at].Parent)
        {
            if (tokens[tokens[at].Parent].Type == JsonTokenType.StartObject)
            {
                names.Push(tokens.TextOf(tokens[at].Type == JsonTokenType.PropertyName ? at : at - 1).ToString());
            }
        }

        return [.. names];
    }

    private static string NameOf(JsonShape type) => type switch
    {
        CombinationShape list => string.Join(" or ", list.Branches.Select(NameOf)),
        NumberShape { IsInteger: true } => "integer",
        _ => type.Kind.Lower(),
    };

    private int MapOf(JsonTokens tokens) =>
        tokens[Token].Type == JsonTokenType.PropertyName ? tokens[Token].Parent : Token;

    private string FirstMissing(HashSet<string> names, JsonTokens tokens)
    {
        int map = MapOf(tokens);
        HashSet<string> present = [];
        for (int name = map + 1; name < tokens[map].Next; name = tokens[name + 1].Next)
        {
            present.Add(tokens.TextOf(name).ToString());
        }

        return names.First(name => !present.Contains(name));
    }
}
