using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Tiering;

/// <summary>Runs the commands of "All nodes are lost" in docs/troubleshoot/emergencies.md. Only the store's URL is
/// replaced.
/// </summary>
[Trait("Category", "Slow")]
public sealed class StoreDrillTests : IAsyncLifetime
{
    private const string Url = "s3://history/prod";
    private const string Consume = "consume orders --from-beginning --until-end --isolation-level read_committed";

    private readonly DirectoryInfo _store = Directory.CreateTempSubdirectory("kraftsharp-drill-");
    private readonly HistoryCluster _lost = new();
    private readonly HistoryCluster _fresh = new();

    public async ValueTask InitializeAsync() =>
        await Task.WhenAll(_lost.InitializeAsync().AsTask(), _fresh.InitializeAsync().AsTask());

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_lost.DisposeAsync().AsTask(), _fresh.DisposeAsync().AsTask());
        _store.Delete(recursive: true);
    }

    [Fact]
    public async Task Drill_WithOnlyTheStore_BringsTheTopicBack()
    {
        await _lost.FillAsync("orders");
        await RunAsync(_lost, "topics alter orders --config local.retention.bytes=0");
        await Wait.UntilAsync(() => _lost.Nodes.RemoteStore.Entries
            .Count(entry => LogDescription.TryParse(_lost.Nodes.RemoteStore[entry.Key])?.TieredEnd == 33) == 3);
        string[] before = await RunAsync(_lost, Consume);
        CopyStore();
        Assert.DoesNotContain("orders", string.Concat(await RunAsync(_lost, $"tier strays list {_store}")));
        Assert.Equal(1, (await _lost.ToolAsync($"tier strays delete {_store} orders --execute")).Code);

        foreach (string line in MarkdownPage.Read(Repository.Root, "docs/troubleshoot/emergencies.md").Lines("sh")
            .Where(line => line.Contains(Url)))
        {
            await RunAsync(_fresh, line.Trim()["kraftsharp ".Length..].Replace(Url, _store.FullName));
        }

        Assert.Equal(HistoryCluster.Count * 2 / 3, before.Length);
        Assert.Equal(before, await RunAsync(_fresh, Consume));

        File.Delete(_store.GetFiles("*.log", SearchOption.AllDirectories)[0].FullName);
        ToolRun holed = await _fresh.ToolAsync($"restore {_store} --rename orders=holed --execute");
        Assert.Equal(1, holed.Code);
        Assert.Contains("are lost", holed.Output + holed.Error);
        Assert.DoesNotContain("holed", string.Concat(await RunAsync(_fresh, "topics list")));
        await RunAsync(_fresh, $"restore {_store} --rename orders=holed --accept-loss --execute");
        foreach (string mistake in (string[])["--topics orders,typo", "--rename typo=other"])
        {
            ToolRun plan = await _fresh.ToolAsync($"restore {_store} --rename orders=plan {mistake}");
            Assert.Contains("typo", plan.Error);
            Assert.DoesNotMatch("--until|restore point", plan.Output + plan.Error);
        }
    }

    [Fact]
    public async Task TakeOver_OfAStoreWithAnotherToken_NeedsConsentAndEndsItsDeletions()
    {
        await _lost.FillAsync("orders");
        CopyStore();
        DirectoryInfo tokens = _store.CreateSubdirectory(new OwnObjects(_lost.Nodes.RemoteStore, "").Tokens);
        OwnerToken other = new(5, 1, "other") { Incarnations = ["other"] };
        await File.WriteAllBytesAsync(Path.Combine(tokens.FullName, other.Name), other.ToBytes());
        int count = tokens.GetFiles().Length;
        OwnObjects own = new(_lost.Nodes.RemoteStore, "");
        _store.CreateSubdirectory(own.Deletions);
        string mark = Path.Combine(_store.FullName, own.DeletionOf(
            _lost.Nodes.RemoteStore.Entries.Select(entry => own.PartitionOf(entry.Key)).First(one => one is not null)!
                .TopicId));
        await File.WriteAllTextAsync(mark, "\n");

        ToolRun dry = await _lost.ToolAsync($"tier take-over {_store}");
        Assert.Equal((0, count), (dry.Code, tokens.GetFiles().Length));
        Assert.Contains("orders", dry.Output);
        Assert.Equal(1, (await _fresh.ToolAsync($"tier take-over {_store} --execute")).Code);

        // The brokers' store is in memory.
        ToolRun unlike = await _lost.ToolAsync($"tier take-over {_store} --execute");
        Assert.Equal((1, count, true), (unlike.Code, tokens.GetFiles().Length, File.Exists(mark)));
        Assert.Contains("same store", unlike.Error);

        await RunAsync(_lost, $"tier take-over {_store} --execute --yes");
        Assert.False(File.Exists(mark));
        ToolRun again = await _lost.ToolAsync($"tier take-over {_store} --execute");
        Assert.Equal(count + 1, tokens.GetFiles().Length);
        Assert.Contains("already", again.Output + again.Error);
    }

    [Fact]
    public async Task StraysDelete_NameOfALivingTopicAndOfOrphans_TakesOnlyASingleOrphan()
    {
        await _lost.FillAsync("orders");
        await Wait.UntilAsync(() => _lost.Nodes.RemoteStore.Entries.Any(entry => entry.Key.StartsWith("orders-")));
        CopyStore();
        const string First = "W-LQsRVPTF6rs4ZIDJvPkA", Second = "v9lA-apTT8KEpBWrjkSEGA";
        void Orphan(string id) => File.WriteAllBytes(
            Path.Combine(_store.CreateSubdirectory($"orders-{id}/0").FullName, $"{0:D20}-{id}{ObjectNames.Log}"), [1]);

        Orphan(First);
        Assert.Contains(First, string.Concat(await RunAsync(_lost, $"tier strays delete {_store} orders")));

        Orphan(Second);
        ToolRun both = await _lost.ToolAsync($"tier strays delete {_store} orders --execute");
        Assert.Equal((1, true, true), (both.Code, both.Error.Contains(First), both.Error.Contains(Second)));
        Assert.DoesNotContain(First, string.Concat(await RunAsync(_lost, $"tier strays delete {_store} {Second}")));
    }

    [Fact]
    public async Task Verify_OfATieredTopic_NamesWhatItHasNotRead()
    {
        await _lost.FillAsync("orders");

        ToolRun run = await _lost.ToolAsync("partitions verify orders");

        Assert.Contains("of 3 partitions in the object store", run.Error);
        Assert.DoesNotContain("all records", run.Error);
    }

    private static async Task<string[]> RunAsync(HistoryCluster cluster, string line)
    {
        ToolRun run = await cluster.ToolAsync(line);
        Assert.True(run.Code == 0, run.Error);
        return [.. run.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)];
    }

    private void CopyStore()
    {
        foreach (ObjectEntry entry in _lost.Nodes.RemoteStore.Entries)
        {
            FileInfo file = new(Path.Combine(_store.FullName, entry.Key));
            file.Directory!.Create();
            File.WriteAllBytes(file.FullName, _lost.Nodes.RemoteStore[entry.Key] ?? []);
        }
    }
}
