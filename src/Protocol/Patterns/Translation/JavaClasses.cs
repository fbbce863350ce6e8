namespace KRaftSharp.Protocol.Patterns.Translation;

/// <summary>The named sets of characters in Java's regular expressions, as members of a .NET character class.</summary>
internal static class JavaClasses
{
    public const string Vertical = @"\n-\r\u0085\u2028\u2029";

    private const string Alphabetic = @"\p{L}\p{Nl}";
    private const string Cased = @"\p{Lu}\p{Ll}\p{Lt}";
    private const string WhiteSpace = @"\t-\r\u0085\p{Z}";

    private const string Categories =
        "L Lu Ll Lt Lm Lo M Mn Mc Me N Nd Nl No P Pc Pd Ps Pe Pi Pf Po S Sm Sc Sk So Z Zs Zl Zp C Cc Cf Cs Co Cn";

    /// <summary>Returns the set of an escape such as \w, or null if the letter names none.</summary>
    /// <param name="isUnicode">True under the flag U. Without it, Java's digits, words and spaces are ASCII.</param>
    public static string? OfEscape(char letter, bool isUnicode) => letter switch
    {
        'd' or 'D' => isUnicode ? @"\p{Nd}" : "0-9",
        's' or 'S' => isUnicode ? WhiteSpace : @" \t-\r",
        'w' or 'W' => isUnicode ? Alphabetic + @"\p{M}\p{Nd}\p{Pc}\u200C\u200D" : "a-zA-Z0-9_",
        'h' or 'H' => @" \t\u00A0\u1680\u180E\u2000-\u200A\u202F\u205F\u3000",
        'v' or 'V' => Vertical,
        _ => null,
    };

    /// <summary>Returns the set of \p{name}, or null for a name that .NET has no data for.</summary>
    public static string? OfProperty(string name, bool isUnicode, bool ignoresCase)
    {
        string? members = name.Split('=') switch
        {
            ["gc" or "general_category", var category] => Category(category),
            ["sc" or "script", var script] => Unicode(script),
            ["blk" or "block", var block] => Block(block),
            [['I', 'n', .. var block]] => Block(block),
            [['I', 's', .. var property]] => Category(property) ?? Unicode(property),
            [['j', 'a', 'v', 'a', .. var method]] => Unicode(method),
            _ => Category(name) ?? (isUnicode ? Unicode(name) : null) ?? Posix(name),
        };
        return members switch
        {
            "a-z" or "A-Z" when ignoresCase => "a-zA-Z",
            @"\p{Lu}" or @"\p{Ll}" or @"\p{Lt}" when ignoresCase => Cased,
            _ => members,
        };
    }

    private static string? Category(string name) => Categories.Split(' ').Contains(name) ? $@"\p{{{name}}}" : null;

    // .NET writes a Unicode block with the prefix Is, as in IsGreek. In Java, that prefix names a script.
    private static string? Block(string name) =>
        name.All(char.IsAsciiLetterOrDigit) ? $@"\p{{Is{name}}}" : null;

    private static string? Posix(string name) => name switch
    {
        "Lower" => "a-z",
        "Upper" => "A-Z",
        "Alpha" => "a-zA-Z",
        "Digit" => "0-9",
        "Alnum" => "a-zA-Z0-9",
        "XDigit" => "0-9a-fA-F",
        "ASCII" => @"\x00-\x7F",
        "Space" => @" \t-\r",
        "Blank" => @" \t",
        "Print" => " -~",
        "Graph" => "!-~",
        "Punct" => @"!-/:-@\[-`{-~",
        "Cntrl" => @"\x00-\x1F\x7F",
        _ => null,
    };

    private static string? Unicode(string name) => name.ToUpperInvariant() switch
    {
        "ALPHABETIC" or "ALPHA" => Alphabetic,
        "LETTER" => @"\p{L}",
        "DIGIT" => @"\p{Nd}",
        "ALNUM" => Alphabetic + @"\p{Nd}",
        "LETTERORDIGIT" => @"\p{L}\p{Nd}",
        "LOWERCASE" or "LOWER" => @"\p{Ll}",
        "UPPERCASE" or "UPPER" => @"\p{Lu}",
        "TITLECASE" => @"\p{Lt}",
        "PUNCTUATION" or "PUNCT" => @"\p{P}",
        "CONTROL" or "CNTRL" => @"\p{Cc}",
        "WHITE_SPACE" or "WHITESPACE" or "SPACE" => WhiteSpace,
        "LATIN" => @"a-zA-Z\xAA\xBA\xC0-\xD6\xD8-\xF6\xF8-\u02B8\u1E00-\u1EFF\u212A\u212B\uFF21-\uFF3A\uFF41-\uFF5A",
        "CYRILLIC" => @"\u0400-\u0484\u0487-\u052F",
        _ => null,
    };
}
