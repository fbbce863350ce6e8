using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.KafkaCommands;

/// <summary>Compares the commands with recordings of Kafka's tools. <c>check.sh commands</c> runs all.</summary>
[Trait("Category", "Slow")]
public sealed class RecordedCommandTests(CommandCluster cluster) : IClassFixture<CommandCluster>
{
    // These scenarios depend on timeouts or start another cluster.
    private static readonly string[] Slow = ["console", "options-acls", "options-errors", "options-groups"];

    public static TheoryData<string> Scenarios => new(Directory.GetFiles(Scenario.Cases, "*.txt")
        .Select(file => Path.GetFileNameWithoutExtension(file))
        .Except(Environment.GetEnvironmentVariable("KRAFTSHARP_COMMANDS") == "all" ? [] : Slow));

    [Theory]
    [MemberData(nameof(Scenarios))]
    public async Task Scenario_Replayed_MatchesKafka(string name)
    {
        string text = await File.ReadAllTextAsync(Path.Combine(Scenario.Cases, $"{name}.txt"));
        CommandCluster? secured = !text.Contains("% cluster acls") ? null : new()
        {
            Overrides =
            [
                ("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"),
                ("super.users", "User:ANONYMOUS"),
            ],
        };
        await (secured?.InitializeAsync() ?? ValueTask.CompletedTask);
        try
        {
            using Scenario scenario = new(secured ?? cluster);
            string differences = await scenario.ReplayAsync(text);
            Assert.True(differences == "", differences);
        }
        finally
        {
            await (secured?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    [Theory]
    [InlineData(0, "a   b\n", "unknown topic", true)]
    [InlineData(1, "a b\n", "unknown topic", false)]
    [InlineData(0, "a b\nc\n", "unknown topic", false)]
    [InlineData(0, "a b\n", "timeout", false)]
    public void FindDifference_CodeOutputOrError_IsNoticed(int code, string output, string error, bool isSame)
    {
        RecordedCall call = RecordedCall.Parse("$ kafka-topics\n= 0\n> a b\n! The topic is unknown.\n").Single();

        Assert.Equal(isSame, call.FindDifference(new ToolRun(code, output, error)) is null);
    }
}
