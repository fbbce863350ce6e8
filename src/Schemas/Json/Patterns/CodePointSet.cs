using System.Globalization;
using System.Text;

namespace KRaftSharp.Schemas.Json.Patterns;

/// <summary>The code points in some ranges or some general categories of Unicode.</summary>
internal sealed class CodePointSet
{
    private const int MaxCodePoint = 0x10FFFF;
    private const int AsciiLength = 128;

    // The short and long names of the categories, in the order of UnicodeCategory.
    private static readonly string[][] CategoryNames = Array.ConvertAll(
        ("Lu Uppercase_Letter,Ll Lowercase_Letter,Lt Titlecase_Letter,Lm Modifier_Letter,Lo Other_Letter,"
            + "Mn Nonspacing_Mark,Mc Spacing_Mark,Me Enclosing_Mark,Nd Decimal_Number digit,Nl Letter_Number,"
            + "No Other_Number,Zs Space_Separator,Zl Line_Separator,Zp Paragraph_Separator,Cc Control cntrl,Cf Format,"
            + "Cs Surrogate,Co Private_Use,Pc Connector_Punctuation,Pd Dash_Punctuation,Ps Open_Punctuation,"
            + "Pe Close_Punctuation,Pi Initial_Punctuation,Pf Final_Punctuation,Po Other_Punctuation,Sm Math_Symbol,"
            + "Sc Currency_Symbol,Sk Modifier_Symbol,So Other_Symbol,Cn Unassigned").Split(','),
        names => names.Split(' '));

    private readonly List<(int First, int Last)> _ranges = [];
    private readonly uint _categories;

    // One bit for each ASCII character in the ranges.
    private readonly UInt128 _ascii;

    public CodePointSet(IEnumerable<(int First, int Last)> ranges, uint categories = 0)
    {
        _categories = categories;
        foreach ((int first, int last) in ranges.Order())
        {
            _ascii |= BitsFrom(first) & ~BitsFrom(last + 1);
            if (_ranges.Count > 0 && first <= _ranges[^1].Last + 1)
            {
                _ranges[^1] = (_ranges[^1].First, Math.Max(last, _ranges[^1].Last));
            }
            else
            {
                _ranges.Add((first, last));
            }
        }
    }

    public static CodePointSet None { get; } = new([]);

    public static CodePointSet All { get; } = None.Complement();

    public static CodePointSet Digits { get; } = Between("09");

    public static CodePointSet WordCharacters { get; } = Between("09AZ__az");

    public static CodePointSet LineEnds { get; } = Between("\n\n\r\r\u2028\u2029");

    public static CodePointSet Spaces { get; } = Between(
        "\t\r  \u00A0\u00A0\u1680\u1680\u2000\u200A\u2028\u2029\u202F\u202F\u205F\u205F\u3000\u3000\uFEFF\uFEFF");

    /// <summary>The code point of a set that has only one.</summary>
    public int? Single => _categories == 0 && _ranges is [var (first, last)] && first == last ? first : null;

    public static CodePointSet Of(int codePoint) => new([(codePoint, codePoint)]);

    public static CodePointSet Union(List<CodePointSet> sets) =>
        new(sets.SelectMany(set => set._ranges), sets.Aggregate(0u, (all, set) => all | set._categories));

    /// <summary>Returns the set of <c>\p{name}</c>, or null if .NET has no data for it.</summary>
    public static CodePointSet? OfProperty(string name) => name switch
    {
        "Any" => All,
        "ASCII" => Between("\0\u007F"),
        "ASCII_Hex_Digit" or "AHex" => Between("09AFaf"),
        "Assigned" => OfCategories("Cn")!.Complement(),
        "Alphabetic" or "Alpha" => OfCategories("L", "Nl"),
        "Lowercase" or "Lower" => OfCategories("Ll"),
        "Uppercase" or "Upper" => OfCategories("Lu"),
        "Cased_Letter" or "LC" => OfCategories("Lu", "Ll", "Lt"),
        "Letter" or "Mark" or "Number" or "Punctuation" or "Symbol" => OfCategories(name[..1]),
        "Separator" => OfCategories("Z"),
        "Other" => OfCategories("C"),
        _ when name.Split('=') is ["General_Category" or "gc", var value] => OfProperty(value),
        _ => OfCategories(name) ?? OfJavaProperty(name),
    };

    /// <summary>Returns all other code points. The set must have only ranges or only categories.</summary>
    public CodePointSet Complement()
    {
        if (_categories != 0)
        {
            return new CodePointSet([], ~_categories);
        }

        IEnumerable<int> starts = _ranges.Select(range => range.Last + 1).Prepend(0);
        IEnumerable<int> ends = _ranges.Select(range => range.First - 1).Append(MaxCodePoint);
        return new CodePointSet(starts.Zip(ends).Where(gap => gap.First <= gap.Second));
    }

    public bool Contains(int codePoint, bool ignoresCase) => Contains(codePoint) || (ignoresCase
        && (Contains(Rune.ToLowerInvariant(new Rune(codePoint)).Value)
            || Contains(Rune.ToUpperInvariant(new Rune(codePoint)).Value)));

    public bool Contains(int codePoint)
    {
        if (codePoint < AsciiLength && _categories == 0)
        {
            return (((ulong)(codePoint < 64 ? _ascii : _ascii >> 64) >> codePoint) & 1) != 0;
        }

        for (int low = 0, high = _ranges.Count - 1; low <= high;)
        {
            int middle = (low + high) / 2;
            (int first, int last) = _ranges[middle];
            if (codePoint >= first && codePoint <= last)
            {
                return true;
            }

            (low, high) = codePoint < first ? (low, middle - 1) : (middle + 1, high);
        }

        return _categories != 0 && (_categories & (1u << (int)CharUnicodeInfo.GetUnicodeCategory(codePoint))) != 0;
    }

    private static UInt128 BitsFrom(int first) => first < AsciiLength ? UInt128.MaxValue << first : UInt128.Zero;

    // These are Java's property names. ECMA-262 does not allow them, but registered schemas use them.
    private static CodePointSet? OfJavaProperty(string name) => name switch
    {
        "Digit" => Digits,
        "XDigit" => OfProperty("AHex"),
        "Alnum" => Between("09AZaz"),
        "Punct" => Between("!/:@[`{~"),
        "Graph" => Between("!~"),
        "Print" => Between(" ~"),
        "Blank" => Between("\t\t  "),
        "Space" => Between("\t\r  "),
        "Cntrl" => Between("\0\u001F\u007F\u007F"),
        "IsAlphabetic" or "IsLetter" => OfProperty(name[2..]),
        "IsDigit" => OfCategories("Nd"),
        "IsLatin" => Between("AZaz\u00AA\u00AA\u00BA\u00BA\u00C0\u00D6\u00D8\u00F6\u00F8\u02B8\u1E00\u1EFF"),
        _ => null,
    };

    private static CodePointSet Between(string pairs) =>
        new(pairs.Chunk(2).Select(pair => ((int)pair[0], (int)pair[1])));

    // A single letter stands for all categories that start with it.
    private static CodePointSet? OfCategories(params string[] wanted)
    {
        uint categories = CategoryNames.Index()
            .Where(one => wanted.Contains(one.Item[0][..1]) || one.Item.Any(name => wanted.Contains(name)))
            .Aggregate(0u, (all, one) => all | (1u << one.Index));
        return categories == 0 ? null : new CodePointSet([], categories);
    }
}
