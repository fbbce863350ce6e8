using KRaftSharp.Client.EntityFrameworkCore;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>The rounds of a relay follow the rate at which Kafka takes them.</summary>
public sealed class RoundSizeTests
{
    [Theory]
    [InlineData(10_000)]
    [InlineData(100_000)]
    [InlineData(500_000)]
    public void Rounds_AtASteadyRate_TakeAFewSecondsEach(double bytesPerSecond)
    {
        RoundSize size = new(maxRows: 2000);

        double[] seconds = [.. Enumerable.Range(0, 10).Select(_ => Send(size, bytesPerSecond))];

        Assert.InRange(seconds.Max(), 0, 7);
        Assert.InRange(seconds[^1], 2, 4);
    }

    [Fact]
    public void Rounds_AfterASlowTime_GrowAgain()
    {
        RoundSize size = new(maxRows: 2000);
        size.OnFull(rows: 10, bytes: 10_000);
        Send(size, 100);
        Assert.Equal(16, size.Rows);

        Array.ForEach([1e8, 1e8, 1e8, 1e8], rate => Send(size, rate));
        size.OnSent(bytes: 100, TimeSpan.FromSeconds(1));

        Assert.Equal(2000, size.Rows);
    }

    private static double Send(RoundSize size, double bytesPerSecond)
    {
        double seconds = size.Bytes / bytesPerSecond;
        size.OnSent(size.Bytes, TimeSpan.FromSeconds(seconds));
        return seconds;
    }
}
