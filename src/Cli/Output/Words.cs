namespace KRaftSharp.Cli.Output;

/// <summary>Breaks text into lines at its spaces.</summary>
internal static class Words
{
    /// <summary>Returns at least one line. A word that is longer than the width stays whole.</summary>
    public static List<string> Wrap(string text, int width)
    {
        string[] words = text.Split(' ');
        List<string> lines = [words[0]];
        foreach (string word in words.Skip(1))
        {
            if (lines[^1].Width() + 1 + word.Width() > width)
            {
                lines.Add(word);
            }
            else
            {
                lines[^1] += $" {word}";
            }
        }

        return lines;
    }
}
