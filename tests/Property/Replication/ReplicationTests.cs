namespace KRaftSharp.Tests.Property.Replication;

/// <summary>The partition invariants, with real replication code under a model controller.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Smoke")]
public sealed class ReplicationTests
{
    private const int Duration = 6000;
    private const int Faults = 8;

    [Fact]
    public void Replicas_WithoutFaults_AgreeAndAcknowledge()
    {
        var run = new ReplicationRun(seed: 1);

        run.Execute(durationMs: 1500, faultCount: 0);

        Assert.Empty(run.World.Violations.Found);
        Assert.True(run.AcknowledgedCount > 100, $"only {run.AcknowledgedCount} records were acknowledged");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Replicas_UnderFaults_LoseNothingAcknowledged(int group)
    {
        for (ulong seed = (ulong)group * 25; seed < (ulong)((group * 25) + GeneratedValues.Count(25)); seed++)
        {
            var run = new ReplicationRun(seed);

            run.Execute(Duration, Faults);

            Assert.True(
                run.World.Violations.Found.Count == 0, run.World.Violations.Found.Count == 0 ? "" : RunCase(seed));
        }
    }

    /// <summary>Reruns a seed with verbose log output.</summary>
    private static string RunCase(ulong seed)
    {
        var run = new ReplicationRun(seed, isVerbose: true);
        run.Execute(Duration, Faults);
        return $"seed {seed}: {run.World.Violations.Found[0]}{Environment.NewLine}{run.World.Trace.Tail(120)}";
    }
}
