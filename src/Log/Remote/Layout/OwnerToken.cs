using System.Globalization;
using System.Text;

namespace KRaftSharp.Log.Remote.Layout;

/// <summary>An object that shows which running cluster owns a store. The owner writes a new one in each round, and
/// <c>StoreTenure</c> explains why. Stored data.</summary>
/// <remarks>It names the incarnations of the cluster's brokers: the random ids that their processes make at the start.
/// A cluster that was started from a copy of the disks cannot have the same ones.</remarks>
/// <param name="Term">The number of takeovers.</param>
/// <param name="Number">The number of renewals.</param>
/// <param name="Writer">The incarnation that wrote it, so that no two writers use one name.</param>
public sealed record OwnerToken(long Term, long Number, string Writer)
{
    private const int Digits = 18;
    private const long DefaultIntervalMs = 30_000;

    /// <summary>The end offset of the metadata that has these incarnations.</summary>
    public long MetadataEnd { get; init; }

    /// <summary>The time between two renewals.</summary>
    public long IntervalMs { get; init; } = DefaultIntervalMs;

    public IReadOnlyList<string> Incarnations { get; init; } = [];

    /// <summary>The number of records in its cluster's catalog.</summary>
    public long Progress { get; init; }

    /// <summary>A text that the first renewal in a store, or after a takeover, has made up. It tells apart two stores
    /// that one cluster has used at one URL, such as a volume and its mount point.</summary>
    public string Origin { get; init; } = "";

    /// <summary>The name of its object. A newer token sorts later.</summary>
    public string Name => string.Create(CultureInfo.InvariantCulture, $"{Term:D18}.{Number:D18}.{Writer}");

    /// <summary>Returns a token without its content, or null for the name of another object.</summary>
    public static OwnerToken? Named(string name) =>
        name.Split('.') is [{ Length: Digits } first, { Length: Digits } second, var writer]
        && NumberIn(first) is { } term && NumberIn(second) is { } number
            ? new OwnerToken(term, number, writer)
            : null;

    /// <summary>Returns the token that gives the store to the cluster of some brokers.</summary>
    public static OwnerToken Takeover(OwnerToken? newest, IReadOnlyList<string> incarnations) =>
        new((newest?.Term ?? 0) + 1, 0, incarnations[0]) { Incarnations = incarnations };

    /// <summary>Tests that this is an earlier token itself, or a renewal of it in the same store.</summary>
    public bool Continues(OwnerToken earlier) =>
        Origin == earlier.Origin && string.CompareOrdinal(Name, earlier.Name) >= 0;

    /// <summary>Adds the content of the object. A damaged one names no broker.</summary>
    public OwnerToken With(ReadOnlySpan<byte> bytes) =>
        Encoding.UTF8.GetString(bytes).Split('\n') is [var first, var second, var third, var fourth, .. var rest]
        && NumberIn(first) is { } end && NumberIn(second) is { } intervalMs
            ? this with
            {
                MetadataEnd = end,
                IntervalMs = intervalMs,
                Incarnations = third.Split(' '),
                Progress = NumberIn(fourth) ?? 0,
                Origin = rest.FirstOrDefault(""),
            }
            : this;

    public byte[] ToBytes() => Encoding.UTF8.GetBytes(string.Create(
        CultureInfo.InvariantCulture,
        $"{MetadataEnd}\n{IntervalMs}\n{string.Join(' ', Incarnations)}\n{Progress}\n{Origin}"));

    public static long? NumberIn(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : null;
}
