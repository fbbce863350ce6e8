using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Transactions;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>The markers of a producer that keeps its epoch, where the timestamps of its records tell nothing.</summary>
public sealed class MarkerMatchingTests
{
    /// <param name="markers">Each is a topic and a time. Capitals lie outside the restore.</param>
    /// <param name="aborted">The markers inside the restore that must become abort markers.</param>
    [Theory]
    [InlineData("a0 b1 a50 B51", "a50")]
    [InlineData("a0 b1 A50 B51", "")]
    [InlineData("a0 b1 c2 b40 D41 a90", "b40 a90")]
    [InlineData("a0 b1 a5 b6 a10 b11 a15 B22 A26 B27", "a15")]
    [InlineData("a0 b1 a5 b6 a10 b11 A15 B22", "")]
    [InlineData("a0 b1 b1 A2", "b1")]
    [InlineData("a0 B5000", "a0")]
    [InlineData("a0 B60000", "")]
    public void Aborts_MarkersWithoutEpochs_AreMatchedByTime(string markers, string aborted)
    {
        PlacedPart[] parts =
        [
            .. markers.Split(' ').Select((marker, i) => new PlacedPart(
                new(marker[..1].ToLowerInvariant(), 0),
                new TransactionPart(7, 0, i, -1, new TransactionMarker(i + 1, long.Parse(marker[1..], null), 0, true)),
                char.IsUpper(marker[0]))),
        ];

        AbortRule rule = new(parts);

        Assert.Equal(aborted, string.Join(' ', parts.Where(one => !one.IsOutside && rule.Aborts(one.Part))
            .Select(one => $"{one.Partition.Topic}{one.Part.Marker!.Time}")));
    }
}
