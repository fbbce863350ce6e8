using KRaftSharp.Server.Admin.Usage;

namespace KRaftSharp.Tests.Unit.Server.Admin.Usage;

public sealed class TimeSeriesTests
{
    private const long Day = TimeSpan.MillisecondsPerDay;

    [Fact]
    public void Read_TwoDaysOfSamples_HasMeansPeaksAndTheTrendOfTheLastDay()
    {
        TimeSeries series = new("used", "p99_ms");
        Assert.Null(series.GrowthPerDay(0));
        for (int step = 0; step < 2 * 8640; step++)
        {
            series.Add(step * 10_000L, step, step % 12);
        }

        HistoryData day = series.Read((2 * Day) - 1, 1440);
        Assert.Equal((Day, 120_000, 8645.5f), (day.StartMs, day.StepMs, day.Series["used"][0]!.Value));
        Assert.Equal(Enumerable.Repeat<float?>(11, 720), day.Series["p99_ms"]);
        Assert.Equal(8640, series.GrowthPerDay(2 * Day)!.Value, 1);
        Assert.All(series.Read(Day - 1, 1440).Series["used"], value => Assert.Null(value));

        series.Add((2 * Day) + 20_000, 1, null);
        Assert.Equal([17278, 17279, null, null, 1, null], series.Read((2 * Day) + 30_000, 1).Series["used"]);
        series.Add(Day, 2, null);
        Assert.Equal([null, null, null, null, null, 2], series.Read(Day, 1).Series["used"]);
    }

    [Fact]
    public void Busiest_Full_KeepsAPausedEntryAndAdmitsOnlyAClearlyBusierOne()
    {
        BusiestSeries busiest = new(2, "load");
        Assert.Equal("ab", Tracked(100, 10, 1));
        Assert.Equal("ab", Tracked(0, 10, 12));
        Assert.Equal("ac", Tracked(0, 10, 30));

        string Tracked(params double[] loads)
        {
            busiest.Add(0, [0, 1, 2], i => "abc"[i..(i + 1)], i => loads[i], i => [loads[i]]);
            return string.Concat("abc".Where(name => busiest.Read($"{name}", 0, 1).Series.Count > 0));
        }
    }

    [Fact]
    public void RateWindow_FrequentReadings_KeepsABaselineOfOnePeriod()
    {
        ManualTime time = new(0);
        RateWindow<string, int> window = new(TimeSpan.FromSeconds(9), time);
        for (int second = 0; second <= 30; second++, time.Advance(1000))
        {
            window.Add(new() { ["a"] = second });
        }

        Assert.Equal((21, 10.0), window.Baseline("a"));
        Assert.Null(window.Baseline("new"));
    }

    [Theory]
    [InlineData(100L, 30, 5.0)]
    [InlineData(100L, 10, null)]
    [InlineData(0L, 0, 0.0)]
    [InlineData(null, 30, null)]
    public void CatchUp_UsesTheSurplusOverTheProducers(long? lag, double rate, double? seconds) =>
        Assert.Equal(seconds, GroupRow.Of(new("g", "", "", 1, [new("t", 1, lag, rate, 10)], [])).CatchUpSeconds);
}
