using System.Globalization;
using KRaftSharp.Tests;

namespace KRaftSharp.Benchmarks.Tiered;

/// <summary>The command line of the benchmarks of tiered storage; scripts/bench/tiered.sh describes it.</summary>
/// <param name="Tool">The command of the tool, with its leading arguments.</param>
internal sealed record TieredOptions(string[] Tool, ILookup<string, string> Values)
{
    public int Rounds => Number("--rounds", 3);

    public int Megabytes => Number("--mb", 2000);

    /// <summary>The topic config for the size of a segment.</summary>
    public string SegmentConfig => $"segment.bytes={Number("--segment-mb", 256) * (1L << 20)}";

    /// <summary>The S3 server of this run. Null for a temporary folder.</summary>
    public StoreServer? Server { get; init; }

    /// <exception cref="ArgumentException">The value is not a number, or is negative.</exception>
    public int Number(string name, int fallback) => Values[name].LastOrDefault() switch
    {
        null => fallback,
        var text when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) => number,
        var text => throw new ArgumentException($"{name} must be a whole number, not '{text}'"),
    };
}
