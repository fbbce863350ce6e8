using System.Text.RegularExpressions;
using KRaftSharp.Protocol.Patterns.Translation;

namespace KRaftSharp.Schemas.Json;

/// <summary>The patterns of JSON Schema, which Confluent's registry and serializers read as Java's.</summary>
internal static class JavaPatterns
{
    /// <summary>Returns the pattern in .NET's syntax. One that has no translation stays as it is, because .NET may
    /// read it, and a stored schema may use it.</summary>
    public static string Translate(string pattern)
    {
        try
        {
            return new JavaTranslator(pattern).Result;
        }
        catch (ArgumentException)
        {
            return pattern;
        }
    }

    public static bool Matches(Regex pattern, string text)
    {
        try
        {
            return pattern.IsMatch(text);
        }
        catch (RegexMatchTimeoutException error)
        {
            throw new FormatException($"the pattern {pattern} takes too long to match", error);
        }
    }
}
