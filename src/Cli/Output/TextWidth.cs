using System.Globalization;
using Spectre.Console;

namespace KRaftSharp.Cli.Output;

/// <summary>Measures and cuts text in the cells of a terminal, where a Chinese character takes two and a combining
/// accent none.</summary>
internal static class TextWidth
{
    public static int Width(this string text) => text.GetCellWidth();

    /// <summary>Returns the longest start of a text that fits, in whole characters.</summary>
    public static string Start(string text, int width) => string.Concat(Fitting(CharactersOf(text), width));

    /// <summary>Returns the longest end of a text that fits, in whole characters.</summary>
    public static string End(string text, int width) =>
        string.Concat(Fitting(CharactersOf(text).Reverse(), width).Reverse());

    private static IEnumerable<string> Fitting(IEnumerable<string> characters, int width)
    {
        foreach (string character in characters)
        {
            width -= character.Width();
            if (width < 0)
            {
                yield break;
            }

            yield return character;
        }
    }

    private static IEnumerable<string> CharactersOf(string text)
    {
        TextElementEnumerator characters = StringInfo.GetTextElementEnumerator(text);
        while (characters.MoveNext())
        {
            yield return characters.GetTextElement();
        }
    }
}
