using System.Text.RegularExpressions;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>A page of the docs in which two comments mark the place of each measured table.</summary>
internal static class MarkedPage
{
    public static Regex PlaceOf(string name) =>
        new($"(?<=<!-- report: {name} -->).*?(?=<!-- end -->)", RegexOptions.Singleline);

    /// <summary>Replaces the text between each part's two marks.</summary>
    public static async Task ReplaceAsync(string path, (string Name, string Text)[] parts)
    {
        string text = await File.ReadAllTextAsync(path);
        foreach ((string name, string part) in parts)
        {
            Regex place = PlaceOf(name);
            text = place.IsMatch(text)
                ? place.Replace(text, _ => $"\n\n{part}\n")
                : throw new InvalidDataException($"{path} has no marks for '{name}'");
        }

        await File.WriteAllTextAsync(path, text);
    }
}
