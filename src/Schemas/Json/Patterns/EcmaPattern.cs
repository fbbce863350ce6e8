using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json.Patterns;

/// <summary>A regular expression of ECMA-262 with the flag u, as JSON Schema defines it. Thread-safe.</summary>
/// <remarks>.NET's Regex is not used, because it reads some patterns differently, cannot count its work, and cannot be
/// cancelled.</remarks>
internal sealed class EcmaPattern
{
    private const int StepsPerCharacter = 5;
    private const int BytesPerCharacter = 200;

    private readonly PatternProgram? _program;
    private readonly string? _unsupported;

    /// <exception cref="FormatException">The pattern is invalid in every dialect.</exception>
    public EcmaPattern(string text, WorkLimit limit)
    {
        limit.Step(StepsPerCharacter * (text.Length + 1L));
        limit.Hold(BytesPerCharacter * (text.Length + 1L));
        try
        {
            _program = new PatternCompiler(new PatternReader(text), limit).Compile();
        }
        catch (NotSupportedException error)
        {
            // Confluent's registry accepts patterns in Java's syntax, so a schema with such a pattern must still load
            // and be comparable. Keep the error, and throw it only when the pattern is applied to a text.
            _unsupported = $"the pattern {JsonInput.Brief(text)} cannot be applied: {error.Message}";
        }
    }

    /// <summary>True if the pattern matches anywhere in the text.</summary>
    /// <exception cref="FormatException">The pattern is not supported, or the limit is exceeded.</exception>
    public bool Matches(ReadOnlySpan<char> text, WorkLimit limit)
    {
        long held = limit.HeldBytes;
        bool matches = PatternMatcher.Matches(_program ?? throw new FormatException(_unsupported), text, limit);
        limit.ReleaseTo(held);
        return matches;
    }
}

/// <param name="UsesGroups">False if there is no back reference, so that groups need not be recorded.</param>
internal sealed record PatternProgram(Instruction[] Instructions, int Registers, bool UsesGroups);
