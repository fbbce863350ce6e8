using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Backup;
using KRaftSharp.Tests.Integration.Tool;
using static KRaftSharp.Tests.Integration.Backup.BackupClusters;

namespace KRaftSharp.Tests.Integration.Mirrors;

/// <summary>The offsets, transactions and forgotten producers of applications that move between three nodes.</summary>
[Trait("Category", "Slow")]
public sealed class ApplicationStateTests(BackupClusters clusters) : IClassFixture<BackupClusters>, IAsyncLifetime
{
    private readonly KafkaAdmin _there = clusters.Source.CreateAdmin();
    private readonly KafkaAdmin _here = clusters.Target.CreateAdmin();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_there.DisposeAsync().AsTask(), _here.DisposeAsync().AsTask());

    [Fact]
    public async Task Offsets_DeletedInTheSource_GoUnlessCommittedHereOrDeletedWithTheirTopic()
    {
        using MirrorTool tool = new(clusters.Target);
        string[] topics = ["sink.a", "sink.b", "sink.gone"], groups = ["deleted", "partly", "moved"];
        await FillAsync(topics);
        await Task.WhenAll(groups.SelectMany(_ => topics, (group, topic) => CommitAsync(_there, group, topic, 1)));
        await MirrorAsync(tool, "sink");
        await HasOffsetsAsync(groups, "a b gone", "a b gone", "a b gone");
        await CommitAsync(_here, "moved", "sink.a", 1);

        await SourceAsync("topics delete sink.gone --yes");
        await tool.ShowsAsync("sink", "sink.gone", "stopped");
        await SourceAsync("groups delete-offsets partly sink.a");
        await SourceAsync("groups delete deleted moved");

        await HasOffsetsAsync(groups, "gone", "b gone", "a gone");
    }

    [Theory]
    [InlineData("promote")]
    [InlineData("failover")]
    public async Task Switch_WithClientsThatStayBehind_NamesTheirGroupsAndTopics(string verb)
    {
        using MirrorTool tool = new(clusters.Target);
        (string busy, string quiet, string added) = ($"{verb}.busy", $"{verb}.quiet", $"{verb}.added");
        await FillAsync(busy, quiet);
        await CommitAsync(_there, $"{verb}-behind", busy, 0);
        await CommitAsync(_there, $"{verb}-done", busy, 1);
        await MirrorAsync(tool, verb);
        await SourceAsync($"produce {quiet} --transactional-id {verb}", "v");
        await tool.HasAsync(verb, quiet, 2);
        TopicPartition marked = new(quiet, 0);
        await Wait.UntilAsync(async () =>
            (await _here.Groups.ListOffsetsAsync($"{verb}-done")).Values.Sum(one => one.Offset) == 1
            && (await _here.Logs.ListOffsetsAsync([marked], OffsetSpec.Latest))[marked].Value.Offset == 3);
        await HasOffsetsAsync([$"{verb}-behind"], "busy");

        string plan = (await tool.DoAsync($"{verb} {verb}")).Error;

        Assert.Contains($"group {verb}-behind: the last commits may be missing", plan);
        Assert.Contains("transactional ids are not copied", plan);
        Assert.Empty((await tool.DoAsync($"status {verb}")).Error);

        await clusters.Source.ProduceAsync(busy, null, "forgotten");
        await clusters.Target.ProduceAsync(busy, null, "moved");
        await FillAsync(added);

        await tool.ShowsAsync(verb, busy, "writable", "grown in the source by 1 offset ");
        ToolRun compared = await tool.RunAsync($"verify {verb} --timeout-ms 60000");
        Assert.Equal([busy, added], new[] { busy, quiet, added }.Where(compared.Output.Contains));
        Assert.Contains("send those records again", compared.Error);
        string deleted = (await tool.DoAsync($"delete {verb}")).Error;
        Assert.Equal([busy, added], new[] { busy, quiet, added }.Where(deleted.Contains));
    }

    [Fact]
    public async Task Restore_OfTransactions_NamesThemAndTheGroupThatMayBeRunning()
    {
        await FillAsync("saved");
        await SourceAsync("consume saved --group stopped --from-beginning --until-end");
        await CommitAsync(_there, "assigns-itself", "saved", 1);
        await SourceAsync("produce saved --transactional-id saved", "v");
        await clusters.SaveAsync("saved");

        string plan = Succeeded(await clusters.RestoreAsync("saved")).Error;

        Assert.Contains("group assigns-itself: the last commits may be missing", plan);
        Assert.Contains("transactional ids are not copied", plan);
    }

    private static async Task CommitAsync(KafkaAdmin admin, string group, string topic, long offset) =>
        (await admin.Groups.AlterOffsetsAsync(
            group, new Dictionary<TopicPartition, OffsetAndMetadata> { [new(topic, 0)] = new(offset) }))
        .ThrowIfAnyFailed();

    private async Task SourceAsync(string line, string input = "") => Succeeded(
        await ToolCluster.RunAsync(line.Split(' '), clusters.Source.BootstrapServers, input, terminalWidth: null));

    private Task<ToolRun> MirrorAsync(MirrorTool tool, string name) =>
        tool.DoAsync($"create {name} --source {clusters.Source.BootstrapServers} --topics {name}.*");

    private Task FillAsync(params string[] topics) => Task.WhenAll(topics.Select(async topic =>
    {
        await clusters.Source.CreateTopicAsync(topic);
        await clusters.Source.ProduceAsync(topic, null, "v");
    }));

    /// <param name="wanted">For each group, the last words of the names of its topics.</param>
    private Task HasOffsetsAsync(string[] groups, params string[] wanted)
    {
        string[] found = [];
        return Wait.UntilAsync(
            async () => (found = await Task.WhenAll(groups.Select(TopicsAsync))).SequenceEqual(wanted),
            () => string.Join(", ", found));

        async Task<string> TopicsAsync(string group) => string.Join(
            ' ', (await _here.Groups.ListOffsetsAsync(group)).Keys.Select(one => one.Topic.Split('.')[1]).Order());
    }
}
