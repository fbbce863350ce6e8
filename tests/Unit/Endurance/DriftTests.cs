using KRaftSharp.Chaos.Endurance.Judging;

namespace KRaftSharp.Tests.Unit.Endurance;

/// <summary>The rule for drift in <c>scripts/soak.sh endurance</c>. At a level of 100, the allowance is 52.</summary>
public sealed class DriftTests
{
    private const int Samples = 1000;
    private static readonly Measure Memory = new("memory", Slack: 32, Share: 0.2);

    private static readonly Dictionary<string, Func<int, double>> Shapes = new()
    {
        ["flat"] = _ => 0,
        ["the sawtooth of a collector"] = sample => sample % 90 * 3,
        ["a sawtooth that grows taller"] = sample => sample % 10 < 4 ? 0 : sample,
        ["spikes near the end"] = sample => sample > 600 && sample % 3 == 0 ? 5000 : 0,
        ["a cache that fills early"] = sample => Math.Min(sample, 500) * 0.25,
        ["one late step"] = sample => sample < 750 ? 0 : 100,
        ["a slow rise within the allowance"] = sample => sample * 0.06,
        ["a fall"] = sample => -sample * 0.09,
    };

    public static TheoryData<string> Healthy => [.. Shapes.Keys];

    [Theory]
    [MemberData(nameof(Healthy))]
    public void IsUpward_HealthyShape_IsFalse(string shape) => Assert.False(Judge(Shapes[shape]).IsUpward);

    [Theory]
    [MemberData(nameof(Healthy))]
    public void IsUpward_LeakUnderAHealthyShape_IsTrue(string shape) =>
        Assert.True(Judge(sample => Shapes[shape](sample) + (sample * 0.2)).IsUpward);

    [Fact]
    public void IsUpward_LeakJustBeyondTheAllowance_IsTrue() => Assert.True(Judge(sample => sample * 0.08).IsUpward);

    [Fact]
    public void IsUpward_LeakThatBeginsHalfway_IsTrue() =>
        Assert.True(Judge(sample => Math.Max(sample - 500, 0) * 0.25).IsUpward);

    [Fact]
    public void IsUpward_LeakInBursts_IsTrue() =>
        Assert.True(Judge(sample => sample < 250 ? 0 : sample < 750 ? 40 : 80).IsUpward);

    [Fact]
    public void IsUpward_OneHugeStep_IsTrue() => Assert.True(Judge(sample => sample < 400 ? 0 : 200).IsUpward);

    [Fact]
    public void Of_TooFewSamples_DoesNotJudge()
    {
        Assert.Null(Drift.Of(Memory, new double[Drift.MinSamples - 1]));
        Assert.NotNull(Drift.Of(Memory, new double[Drift.MinSamples]));
    }

    private static Drift Judge(Func<int, double> shape) =>
        Drift.Of(Memory, [.. Enumerable.Range(0, Samples).Select(sample => 100 + shape(sample))])!;
}
