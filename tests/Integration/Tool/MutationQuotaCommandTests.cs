namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>Commands under controller_mutation_rate (KIP-599).</summary>
[Trait("Category", "Slow")]
public sealed class MutationQuotaCommandTests
{
    [Fact]
    public async Task Command_DelayedBeyondItsTimeout_SaysSoAndGoesOn()
    {
        await using TestServer node = await TestServer.StartAsync();
        Assert.Equal(0, (await RunAsync("quotas set --client-id default controller_mutation_rate=1")).Code);
        Assert.Equal(0, (await RunAsync("topics create orders --partitions 1")).Code);

        // The burst is 11 partitions, so this leaves a debt of about 12 seconds. The command validates first.
        ToolRun grown = await RunAsync("topics alter orders --partitions 23 --yes");
        Assert.True(grown.Code == 0 && !grown.Error.Contains("quota"), grown.Error);
        ToolRun delayed = await RunAsync("topics create large --partitions 200");
        Assert.True(delayed.Code == 0, delayed.Error);

        // The debt is now above three minutes, and a limit of the user's own is kept.
        ToolRun limited = await RunAsync("topics delete orders --yes --timeout-ms 30s");
        Assert.Equal(1, limited.Code);
        Assert.Contains("controller_mutation_rate delays this command", limited.Error);
        Assert.Contains("THROTTLING_QUOTA_EXCEEDED", limited.Error);

        Task<ToolRun> RunAsync(string line) => ToolCluster.RunLineAsync(line, $"127.0.0.1:{node.ClientPort}");
    }
}
