namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>A check that no job runs breaks without notice.</summary>
public sealed class WorkflowTests
{
    // The first only prints. The second needs a plugin of another maker, with a store of its own.
    private static readonly string[] ByHand = ["check.sh layers", "soak.sh tiered"];

    [Theory]
    [InlineData("check")]
    [InlineData("soak")]
    public void EachLongCheck_BelongsToAJob(string script)
    {
        string[] jobs = [".github/workflows/nightly.yml", ".github/workflows/ci.yml", "scripts/test.sh"];
        string text = string.Concat(jobs.Select(file => File.ReadAllText(Repository.PathOf(file))));

        Assert.All(
            Directory.GetFiles(Repository.PathOf("scripts", script), "*.sh")
                .Select(file => $"{script}.sh {Path.GetFileNameWithoutExtension(file)}").Except(ByHand),
            command => Assert.Contains($"scripts/{command}", text, StringComparison.Ordinal));
    }
}
