using System.Text.Json;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Tests.Unit.Server.Admin;

public sealed class ConditionHealthTests
{
    private static readonly HealthResult Green = HealthResult.Of([]);

    [Fact]
    public void Conditions_OfSeveralNodes_GiveOneFindingForEachCode()
    {
        Condition other = Of("a") with { Subject = "t-1", Cause = "Other.", Count = 30, IsRed = true };

        HealthResult health = Green.WithConditions([Sample(1, Of("a")), Sample(2, Of("a")), Sample(3, other)]);

        Assert.Equal(HealthStatus.Red, health.Status);
        Assert.Equal(["t-0", "t-1"], Assert.Single(health.Reasons).Examples);
        Assert.Equal(
            ["Nodes 1, 2: No.", "Node 3: Other.", "And up to 29 more.", "Mend it."], health.Reasons[0].Details);
    }

    [Theory]
    [InlineData("no-controller", "no-controller")]
    [InlineData("a", "a")]
    [InlineData("leaderless", "leaderless a")]
    public void Condition_BesideAFinding_IsLeftOutOnlyIfThatExplainsIt(string judged, string codes)
    {
        HealthResult health = HealthResult.Of([new(HealthStatus.Yellow, judged, "", [])]);

        Assert.Equal(codes, CodesOf(health.WithConditions([Sample(1, Of("a", "no-controller"))])));
    }

    [Fact]
    public void Conditions_ExplainEachOther_NeverLeaveTheHealthGreen()
    {
        Assert.Equal("b", CodesOf(Green.WithConditions([Sample(1, Of("a", "b")), Sample(2, Of("b"))])));
        Assert.Equal("a b", CodesOf(Green.WithConditions([Sample(1, Of("a", "b"), Of("b", "a"))])));
        Assert.Equal("a", CodesOf(Green.WithConditions([Sample(1, Of("a", "a"))])));
    }

    [Fact]
    public void Sample_ForANodeOfTheLastRelease_SaysThatItValidates() => Assert.Contains(
        "\"validates_schemas\":true", JsonSerializer.Serialize(Sample(1), AdminJson.Default.NodeSample));

    private static string CodesOf(HealthResult health) => string.Join(' ', health.Reasons.Select(one => one.Code));

    private static Condition Of(string code, params string[] explainedBy) =>
        new(code, "It fails", "t-0", "No.", "Mend it.", 0, 1, explainedBy);

    // As another node would receive it.
    private static NodeSample Sample(int node, params Condition[] conditions)
    {
        NodeSample sample = new(node, 0, 0, 0, 0, 0, default, default, 0, 0, 0, 0, false, false, 0, null, [])
        {
            Conditions = conditions is [] ? null : conditions,
        };
        return JsonSerializer.Deserialize(
            JsonSerializer.Serialize(sample, AdminJson.Default.NodeSample), AdminJson.Default.NodeSample)!;
    }
}
