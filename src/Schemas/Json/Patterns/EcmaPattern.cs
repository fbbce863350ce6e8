using System.Text.RegularExpressions;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json.Patterns;

/// <summary>A regular expression of ECMA-262 with the flag u, as JSON Schema defines it. Thread-safe.</summary>
/// <remarks>.NET's Regex is not used, because it reads some patterns differently, cannot count its work, and cannot be
/// cancelled.</remarks>
internal sealed partial class EcmaPattern
{
    private const int StepsPerCharacter = 5;
    private const int BytesPerCharacter = 200;

    private readonly string _text;
    private readonly PatternProgram? _program;
    private readonly bool _hasStrayBracket;

    /// <exception cref="FormatException">The pattern is invalid in every dialect.</exception>
    public EcmaPattern(string text, WorkLimit limit)
    {
        _text = text;
        try
        {
            PatternReader reader = new(text);
            _program = Compile(reader, limit, isForScanning: false);
            _hasStrayBracket = reader.HasStrayBracket;
        }
        catch (NotSupportedException error)
        {
            // Confluent's registry accepts patterns in Java's syntax, so a schema with such a pattern must still load
            // and be comparable. Keep the error, and throw it only when the pattern is applied to a text.
            Error = $"the pattern {JsonInput.Brief(text)} cannot be applied: {error.Message}";
        }
    }

    /// <summary>Null unless the pattern is not supported.</summary>
    public string? Error { get; }

    /// <summary>The reason why this pattern can refuse a text that a producer's serializer lets pass, or null.
    /// </summary>
    public string? Caveat => Error ?? _text.Replace(@"\\", "") switch
    {
        _ when _hasStrayBracket =>
            $"a class in the pattern {JsonInput.Brief(_text)} ends at its first ], but Java lets classes nest or begin "
            + @"with ]. Write \] for the character, and no class inside another",
        var text when text.Contains(@"\w", StringComparison.Ordinal) =>
            $@"\w in the pattern {JsonInput.Brief(_text)} matches only ASCII, but Confluent's serializer for .NET lets "
            + @"any letter pass. Write \p{L} for letters",
        var text when NoSpace().IsMatch(text) =>
            $"the pattern {JsonInput.Brief(_text)} excludes all of Unicode's spaces, but Confluent's serializer for "
            + @"Java lets a no-break space pass. Write [^ \t\r\n] for \S to exclude only those of ASCII",
        var text when text.Contains(@"\h", StringComparison.Ordinal)
            || text.Contains("Alphabetic}", StringComparison.Ordinal) =>
            $@"the pattern {JsonInput.Brief(_text)} matches less than in Java: \h is a blank or a tab, and Alphabetic "
            + @"lacks vowel signs. Write [\t\p{Zs}] and [\p{L}\p{M}]",
        _ => null,
    };

    /// <summary>True if it has <c>$</c> or <c>\Z</c>, which in Java also match before any last line end.</summary>
    public bool HasLooseEnd => _text.Contains('$') || _text.Contains(@"\Z", StringComparison.Ordinal);

    /// <summary>True if the pattern matches anywhere in the text.</summary>
    /// <remarks>Backtracking is tried first, because it is fast and allocates nothing for an ordinary text.</remarks>
    /// <exception cref="FormatException">The pattern is not supported, or the limit is exceeded.</exception>
    public bool Matches(ReadOnlySpan<char> text, WorkLimit limit)
    {
        long held = limit.HeldBytes;
        bool? backtracked = PatternMatcher.Matches(_program ?? throw new FormatException(Error), text, limit);
        limit.ReleaseTo(held);
        bool matches = backtracked ?? Scan(text, limit);
        limit.ReleaseTo(held);
        return matches;
    }

    /// <summary>Gives the result of <see cref="Matches"/> without backtracking.</summary>
    public bool Scan(ReadOnlySpan<char> text, WorkLimit limit)
    {
        PatternProgram program = Compile(new(_text), limit, isForScanning: true);
        return new PatternScanner(program.Instructions, limit).Matches(text, program.IsAnchored);
    }

    private PatternProgram Compile(PatternReader reader, WorkLimit limit, bool isForScanning)
    {
        limit.Step(StepsPerCharacter * (_text.Length + 1L));
        limit.Hold(BytesPerCharacter * (_text.Length + 1L));
        return new PatternCompiler(reader, limit, isForScanning).Compile();
    }

    // [\s\S] stands for any character in each dialect.
    [GeneratedRegex(@"(?<!\\s)\\S(?!\\s)|\[\^[^\]]{0,100}\\s")]
    private static partial Regex NoSpace();
}

/// <param name="UsesGroups">False if there is no back reference, so that groups need not be recorded.</param>
/// <param name="CountedThreads">See <see cref="PatternScanner.CountedThreadsOf"/>.</param>
internal sealed record PatternProgram(Instruction[] Instructions, int Registers, bool UsesGroups, double CountedThreads)
{
    /// <summary>True if a match can begin only at the start of the text.</summary>
    public bool IsAnchored { get; } =
        Instructions[0] is { Operation: Operation.Edge, Direction: < 0 } first && first.Set == CodePointSet.None;

    public bool CanBeScanned { get; } = PatternScanner.CanRun(Instructions, CountedThreads);
}
