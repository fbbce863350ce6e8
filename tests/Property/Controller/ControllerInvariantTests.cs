using FsCheck;
using FsCheck.Fluent;
using FsCheck.Xunit;

namespace KRaftSharp.Tests.Property.Controller;

/// <summary>The Controller and metadata invariants over random histories of requests, failures and elections.</summary>
public sealed class ControllerInvariantTests
{
    [Property(MaxTest = 300, Arbitrary = [typeof(ControllerInvariantTests)])]
    public void ControllerAndMetadata_AnyHistory_HoldsTheInvariants(int[] steps) => new ControllerHistory(steps).Run();

    /// <summary>Without ELR the last ISR member stays in the ISR, and any other leader is recorded as
    /// unclean.</summary>
    [Property(MaxTest = 150, Arbitrary = [typeof(ControllerInvariantTests)])]
    public void ControllerAndMetadata_WithoutElr_HoldsTheInvariants(int[] steps) =>
        new ControllerHistory(steps, hasElr: false).Run();

    /// <summary>Regression cases, each with its cause.</summary>
    [Theory]
    [InlineData(new[]
    {
        1513052229, 1975253299, 1544702826, 579290678, 1263129845, 418726004, 1095000437, 1130539548, 1809192792,
        1796898332, 727969451, 5095138, 1151357328, 464790664, 1412229232, 1983884070, 1529441491, 1937136231,
        85358424, 93589079, 1075621934, 1638536196, 955638162, 10147282, 326797469, 157269157, 1043949644, 741995413,
        1504853822, 1353751189, 1533013053, 1446154953, 937016487, 737427996, 680244421, 1349252312, 370287829,
        2039537562, 444939183, 441533542, 1876180170, 1090652414, 798466930, 1642703885, 1845173863, 746689178,
        224373513, 148982261, 453480573, 2068966099, 660355198, 1995686499, 238541155, 187394725, 122082975, 913519933,
        1828621153, 85041260, 386246054, 1305902826,
    })] // A reassignment ended by the ISR that a leader told which was not to stay: the checker did not know of that.
    public void ControllerAndMetadata_HistoryOfOnce_HoldsTheInvariants(int[] steps) =>
        new ControllerHistory(steps).Run();

    /// <summary>Each step is one random number; ControllerHistory makes an action of it.</summary>
    public static Arbitrary<int[]> Steps() => Gen.Choose(0, int.MaxValue - 1).ArrayOf(60).ToArbitrary();

    [Fact]
    public void Checker_LeaderOutsideTheIsr_IsFound()
    {
        ControllerBench bench = ControllerBench.WithBrokers(2);
        bench.CreateTopicOn("t", 0, 1);
        MetadataRules rules = new();
        rules.Check(bench.Image);
        bench.Quorum.Lose();
        bench.Quorum.AppendByOther(new KRaftSharp.Protocol.Messages.PartitionChangeRecord
        {
            TopicId = bench.Image.Topics.ByName["t"],
            PartitionId = 0,
            Isr = [1],
        });

        Assert.ThrowsAny<Xunit.Sdk.XunitException>(() => rules.Check(bench.Image));
    }
}
