namespace KRaftSharp.Tests.Unit.Cli;

/// <summary>Fuzzes a parser of text.</summary>
internal static class DamagedTexts
{
    private const string Letters = "0199aPTZ \t\n\r\"'\\,;:.-+*&!|>%?#[]{}\0é";

    /// <summary>Asserts that the parser accepts each damaged sample, or refuses it with a matching message.</summary>
    public static void Check(string sample, string message, Action<string> parse)
    {
        Random random = new(1);
        for (int i = 0; i < 1000; i++)
        {
            string text = sample;
            for (int edits = random.Next(1, 4); edits > 0; edits--)
            {
                int at = random.Next(text.Length);
                text = text.Remove(at, random.Next(2)).Insert(at, random.GetString(Letters, random.Next(3)));
            }

            if (Xunit.Record.Exception(() => parse(text)) is { } error)
            {
                Assert.True(error is FormatException, $"{text}: {error.GetType()}: {error.Message}");
                Assert.Matches(message, error.Message);
            }
        }
    }
}
