namespace KRaftSharp.Protocol.Primitives;

/// <summary>Text of a user or of another system, which must not forge or flood a line of the log output.</summary>
public static class ForeignText
{
    /// <summary>Cuts the text, and replaces each control character.</summary>
    public static string OneLine(string text, int maxLength, char replacement = ' ') =>
        text.Length <= maxLength && !text.Any(char.IsControl)
            ? text
            : string.Concat(text.Take(maxLength).Select(letter => char.IsControl(letter) ? replacement : letter));
}
