using KRaftSharp.Server.Admin.Metrics;

namespace KRaftSharp.Tests.Unit.Server.Admin;

public sealed class MetricsSnapshotTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Split_CountersForDeltas_AreInEveryPart(bool repeatsCounters)
    {
        MetricsSnapshot snapshot = new();
        snapshot.Metric("total", "counter", "");
        snapshot.Sample("total", 1);
        snapshot.Metric("lag", "gauge", "");
        for (int i = 0; i < 100; i++)
        {
            snapshot.Sample("lag", i, "group", $"{i}");
        }

        List<MetricsSnapshot> parts = [.. snapshot.Split(1000, repeatsCounters)];

        Assert.InRange(parts.Count, 5, 10);
        Assert.Equal(repeatsCounters ? parts.Count : 1, parts.Count(part => part.Families.ContainsKey("total")));
        Assert.Equal(
            Enumerable.Range(0, 100),
            parts.SelectMany(part => part.Families["lag"].Samples).Select(sample => (int)sample.Value));
    }
}
