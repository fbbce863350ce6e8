using System.Text;
using System.Text.RegularExpressions;

namespace KRaftSharp.Protocol.Patterns.Translation;

// Character classes. Java can nest and intersect them; for .NET, such a class becomes a group.
internal sealed partial class JavaTranslator
{
    private const int MaxClassDepth = 32;

    /// <summary>Reads a class after its opening bracket.</summary>
    private string ReadClass(int depth)
    {
        bool isNegated = depth < MaxClassDepth ? Take("^") : throw Error("Too many nested classes", _at - 1);
        List<Operand> operands = [new()];
        do
        {
            if (!HasMore())
            {
                throw Error("Unclosed character class", _at - 1);
            }

            if (Take("&&"))
            {
                operands.Add(new());
            }
            else
            {
                ReadMember(operands[^1], depth);
            }
        }
        while (!(HasMore() && Take("]")));

        operands.RemoveAll(static operand => operand is { Members.Length: 0, Nested.Count: 0 });
        if (operands is [{ Nested.Count: 0 } plain])
        {
            return Bracket($"{plain.Members}", isNegated);
        }

        string all = operands.Count > 0
            ? string.Concat(operands.Skip(1).Select(static operand => $"(?={operand})")) + operands[0]
            : throw Error("Bad class syntax", _at - 1);
        return isNegated ? $"(?:(?!{all}){Any})" : $"(?:{all})";
    }

    private void ReadMember(Operand operand, int depth)
    {
        char first = _text[_at++];
        if (first == '[')
        {
            operand.Nested.Add(ReadClass(depth + 1));
        }
        else if (first == '\\' && ReadNamedSet() is var (members, isComplement))
        {
            if (isComplement)
            {
                operand.Nested.Add(Bracket(members, isNegated: true));
            }
            else
            {
                operand.Members.Append(members);
            }
        }
        else
        {
            char from = ReadCharacter(first);
            char to = Take(RangeSign()) is null ? from : ReadCharacter(_text[_at++]);
            operand.Members.Append(to >= from ? Range(from, to) : throw Error("Illegal character range", _at - 1));
            if (Has('i'))
            {
                operand.Members.Append(OtherCase(from, to, 'a', 'z')).Append(OtherCase(from, to, 'A', 'Z'));
            }
        }
    }

    private char ReadCharacter(char first)
    {
        int code = first == '\\' ? ReadEscapedCharacter() : first;
        return code <= char.MaxValue
            ? (char)code
            : throw Error("A character above U+FFFF is not supported in a class", _at - 1);
    }

    /// <summary>Reads a set such as \w or \P{Alpha} after its backslash. Returns null for other escapes.</summary>
    private (string Members, bool IsComplement)? ReadNamedSet()
    {
        if (Take(Property()) is { } property)
        {
            string name = property.Groups["name"].Value;
            string members = JavaClasses.OfProperty(name, Has('U'), Has('i'))
                ?? throw Error($"Unknown or unsupported character property {{{name}}}", _at - 1);
            return (members, property.Value[0] == 'P');
        }

        return _at < _text.Length && JavaClasses.OfEscape(_text[_at], Has('U')) is { } set
            ? (set, char.IsAsciiLetterUpper(_text[_at++]))
            : null;
    }

    private static string Bracket(string members, bool isNegated) => isNegated ? $"[^{members}]" : $"[{members}]";

    private static string Range(char from, char to) => from == to ? Escape(from) : $"{Escape(from)}-{Escape(to)}";

    private static string OtherCase(char from, char to, char first, char last) => from <= last && to >= first
        ? Range((char)(Math.Max((int)from, first) ^ 0x20), (char)(Math.Min((int)to, last) ^ 0x20))
        : "";

    [GeneratedRegex(@"\G-(?=[^\[\]])")]
    private static partial Regex RangeSign();

    [GeneratedRegex(@"\G[pP](\{(?<name>[^{}]{1,60})\}|(?<name>[A-Z]))")]
    private static partial Regex Property();

    /// <summary>The union of sets on one side of an intersection.</summary>
    private sealed class Operand
    {
        public StringBuilder Members { get; } = new();

        public List<string> Nested { get; } = [];

        // The group is atomic, so that alternatives that overlap cause no backtracking.
        public override string ToString() =>
            $"(?>{string.Join('|', Members.Length > 0 ? Nested.Prepend($"[{Members}]") : Nested)})";
    }
}
