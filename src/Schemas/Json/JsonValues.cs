using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Reads and compares the values of one document by the index of their token, and charges for it.</summary>
internal readonly ref struct JsonValues(ReadOnlySpan<byte> utf8, JsonTokens tokens, WorkLimit limit)
{
    private readonly ReadOnlySpan<byte> _utf8 = utf8;

    public JsonTokens Tokens => tokens;

    public ReadOnlySpan<byte> Raw(int value) => _utf8.Slice(tokens[value].Start, tokens[value].Length);

    /// <summary>Parses a value again, for the rare comparisons of arrays, objects and long numbers.</summary>
    public JsonElement ElementOf(int value)
    {
        limit.Step(4 + tokens[value].Next - value);
        limit.Scan(tokens[value].Length);
        return JsonElement.Parse(
            Raw(value), new() { MaxDepth = JsonText.MaxDepth, CommentHandling = JsonCommentHandling.Skip });
    }

    public ComparableNumber NumberOf(int value)
    {
        limit.Move(2 + (tokens[value].Length / 4));
        return ComparableNumber.Read(Raw(value));
    }

    public ReadOnlySpan<char> TextOf(int value)
    {
        limit.Move(1 + (tokens[value].Count / 16));
        return tokens.TextOf(value);
    }

    public int CodePointsOf(int value)
    {
        int count = tokens[value].Count;
        foreach (char letter in TextOf(value))
        {
            count -= char.IsLowSurrogate(letter) ? 1 : 0;
        }

        return count;
    }

    /// <summary>Returns the token of an object's name, or 0 if the object lacks that name.</summary>
    /// <param name="hint">A token to try first, such as the last result for this name.</param>
    public int FindName(int map, string text, int hint = 0)
    {
        if (tokens[hint].Parent == map && tokens.TextOf(hint).SequenceEqual(text))
        {
            return hint;
        }

        limit.Move(1 + (tokens[map].Count / 4 * (1 + (text.Length / 64))));
        for (int name = map + 1; name < tokens[map].Next; name = tokens[name + 1].Next)
        {
            if (tokens[name].Count == text.Length && tokens.TextOf(name).SequenceEqual(text))
            {
                return name;
            }
        }

        return 0;
    }

    public bool IsListed(EnumShape shape, int value)
    {
        switch (tokens[value].Type)
        {
            case JsonTokenType.String or JsonTokenType.PropertyName:
                return shape.Lists(TextOf(value));
            case JsonTokenType.Number when NumberOf(value).Small is { } number:
                return shape.SmallNumbers.Contains(number);
            case JsonTokenType.True or JsonTokenType.False or JsonTokenType.Null:
                return shape.Keys.Contains(JsonKeys.OfLiteral(tokens[value].Type));
            case var _ when tokens[value].Next - value > shape.MaxKeyLength:
                return false; // Each token adds to the length of a key.
            default:
                long held = limit.HeldBytes;
                bool isListed = shape.Keys.Contains(JsonKeys.Of(ElementOf(value), limit, shape.MaxKeyLength));
                limit.ReleaseTo(held);
                return isListed;
        }
    }

    public bool AreUnique(int array)
    {
        // A few items all begin at the first slot. Most of them differ in their size, and so need no hash.
        const int MaxComparedInPairs = 8;
        bool areFew = tokens[array].Count <= MaxComparedInPairs;
        Span<int> slots = tokens.EmptySlots(2 * tokens[array].Count);
        for (int item = array + 1; item < tokens[array].Next; item = tokens[item].Next)
        {
            int slot = areFew ? 0 : (int)((uint)HashOf(item) % (uint)slots.Length);
            for (; slots[slot] != 0; slot = (slot + 1) % slots.Length)
            {
                if (AreEqual(slots[slot], item))
                {
                    return false;
                }
            }

            slots[slot] = item;
        }

        return true;
    }

    private static int HashOf(ComparableNumber number)
    {
        if ((number.Small ?? ComparableNumber.Of(number.Exact).Small) is not { } small)
        {
            return number.Exact.GetHashCode();
        }

        // A decimal's own hash is the same for many regular numbers. The division removes trailing zeros.
        Span<int> words = stackalloc int[4];
        decimal.GetBits(small / 1.0000000000000000000000000000m, words);
        return HashCode.Combine(words[0], words[1], words[2], small);
    }

    private bool AreEqual(int value, int other)
    {
        limit.Move();
        if (tokens[value].Count != tokens[other].Count || tokens[value].Type != tokens[other].Type)
        {
            return false;
        }

        if (tokens[value].Type == JsonTokenType.String)
        {
            return TextOf(value).SequenceEqual(tokens.TextOf(other));
        }

        long held = limit.HeldBytes;
        bool areEqual = HashOf(value) == HashOf(other)
            && JsonKeys.Of(ElementOf(value), limit) == JsonKeys.Of(ElementOf(other), limit);
        limit.ReleaseTo(held);
        return areEqual;
    }

    /// <summary>Returns a number that equal values share. The token keeps it, so that nested arrays with "uniqueItems"
    /// do not read a value once for each level.</summary>
    private int HashOf(int value)
    {
        limit.Move();
        ref JsonToken token = ref tokens[value];
        if (token.Hash != 0)
        {
            return token.Hash;
        }

        int hash = token.Type switch
        {
            JsonTokenType.String or JsonTokenType.PropertyName => string.GetHashCode(TextOf(value)),
            JsonTokenType.Number => HashOf(NumberOf(value)),
            _ => (int)token.Type,
        };
        for (int member = value + 1; member < token.Next; member = tokens[member].Next)
        {
            // The order of items matters, but that of names does not.
            hash = token.Type == JsonTokenType.StartArray
                ? HashCode.Combine(hash, HashOf(member))
                : hash + HashCode.Combine(HashOf(member), HashOf(++member));
        }

        return token.Hash = hash;
    }
}
