namespace KRaftSharp.Tests.Property;

/// <summary>Asserts that a planted fault violates a named property. Other violations do not count.</summary>
internal static class PlantedFaultAssert
{
    /// <param name="run">Runs one seed and returns its violations, or null.</param>
    /// <param name="first">The seed to begin with. A slow search names the one that it writes to the test's output.
    /// </param>
    public static void CaughtBy(string property, int seeds, Func<ulong, string?> run, int first = 0)
    {
        List<string> others = [];
        foreach (int seed in Enumerable.Range(first, seeds).Select(seed => seed % seeds))
        {
            if (run((ulong)seed) is not { Length: > 0 } violation)
            {
                continue;
            }

            if (violation.Contains(property, StringComparison.Ordinal))
            {
                TestContext.Current.TestOutputHelper?.WriteLine($"caught by seed {seed}");
                return;
            }

            others.Add($"seed {seed}: {violation.Split('\n')[0]}");
        }

        Assert.Fail($"'{property}' was not violated in {seeds} seeds.\n{string.Join('\n', others.Take(5))}");
    }
}
