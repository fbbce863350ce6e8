using System.Globalization;
using FsCheck;

namespace KRaftSharp.Tests;

/// <summary>
/// The seed of all generated values. It is fixed by default, so test runs are repeatable. <c>KRAFTSHARP_SEED=fresh</c>
/// uses random seeds, as <c>scripts/check.sh properties</c> does. <c>KRAFTSHARP_SEED=A,B</c> replays the seed that a
/// failure printed.
/// </summary>
internal static class GeneratedValues
{
    private const string Gamma = "3571";
    private const string Always = $"5518200439117,{Gamma}";
    private const int MaxSeeds = 1_000_000_000;

    private static readonly string? Wanted = Environment.GetEnvironmentVariable("KRAFTSHARP_SEED");

    /// <summary>The seed in FsCheck's format: two numbers, the second odd. Null means a random seed per
    /// property.</summary>
    public static string? Seed { get; } = Wanted switch
    {
        null or "" => Always,
        "fresh" => null,
        string seed when seed.Contains(',', StringComparison.Ordinal) =>
            string.Join(',', seed.Split(',').Select(Number)),
        string seed => $"{Number(seed)},{Gamma}",
    };

    /// <summary>Returns the configuration for checks without the attribute <c>[Property]</c>.</summary>
    public static Config Config(int caseCount) => FsCheck.Config.QuickThrowOnFailure
        .WithMaxTest(Count(caseCount))
        .WithReplay(Seed?.Split(',') is [string seed, string gamma, ..]
            ? new Replay(new Rnd(Number(seed), Number(gamma)), null)
            : null);

    /// <summary>Returns the first seed for tests that loop over seeds. KRAFTSHARP_SEED overrides the default.</summary>
    public static int First(int usual) => Wanted switch
    {
        null or "" => usual,
        "fresh" => Random.Shared.Next(MaxSeeds),
        string seed => (int)(Number(seed.Split(',')[0]) % MaxSeeds),
    };

    /// <summary>Returns how many of a test's seeds or cases to run. The two tiers of .ci/run take a tenth, but only
    /// of a test that scripts/check.sh long runs again with all of them.</summary>
    public static int Count(int all) =>
        Environment.GetEnvironmentVariable("KRAFTSHARP_TEST_TIER") is "default" or "rest"
        && TestContext.Current.Test?.Traits.GetValueOrDefault("Category")?.Contains("Slow") == true
            ? Math.Max(Math.Min(all, 2), all / 10)
            : all;

    private static ulong Number(string text) => ulong.TryParse(text, CultureInfo.InvariantCulture, out ulong number)
        ? number
        : throw new FormatException($"KRAFTSHARP_SEED must be 'fresh' or a seed that a test printed, not '{Wanted}'");
}
