using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using Microsoft.Playwright;

namespace KRaftSharp.Tests.Interop.WebConsole;

/// <summary>An operator's pages say what is true now, and their actions report only what has happened.</summary>
[Collection(ThreeNodesGroup.Name)]
[Trait("Category", "Long")]
public sealed class ConsoleOperationTests(ThreeNodes cluster, ConsoleFixture console) : IClassFixture<ConsoleFixture>
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Abort_ProducerCommitsWhileTheDialogIsOpen_ChangesNothing()
    {
        Require.All(Installed.Chromium);
        await cluster.CreateTopicAsync("aborts");
        using IProducer<Null, string> producer = NewProducer("commits-late");
        producer.BeginTransaction();
        await producer.ProduceAsync("aborts", new() { Value = "first" });
        await using ConsolePage page = await console.OpenAsync("transactions?filter=commits-late");
        await page.BeginAsync("Abort");
        await page.ShowsAsync("This fences the producer", "dialog");

        producer.CommitTransaction(Limit);

        await page.SubmitAsync("This transaction has already committed. Nothing was changed", "dialog");
        producer.BeginTransaction();
        await producer.ProduceAsync("aborts", new() { Value = "second" });
        await page.SubmitAsync("has already ended, and its producer has continued", "dialog");
        await page.Page.ReloadAsync();
        await page.BeginAsync("Abort");
        await page.SubmitAsync("Aborted the transaction.");
        Assert.ThrowsAny<KafkaException>(() => producer.CommitTransaction(Limit));
    }

    [Fact]
    public async Task Transaction_Hangs_IsAFindingAndEndsOnItsPage()
    {
        Require.All(Installed.Chromium);
        await CreateOnAsync("stuck", broker: 2);
        using IProducer<Null, string> producer = NewProducer("hangs");
        long id = (long)(await SendAsync(HttpMethod.Get, "/v1/transactions/hangs"))!["producer_id"]!;
        await SetAsync("brokers/2/configs", StrayWrite.Verification, "false");
        await Wait.UntilAsync(() => StrayWrite.TrySendAsync(cluster.AddressOf(2), "stuck", id));
        await SetAsync("brokers/2/configs", StrayWrite.Verification, null);

        await using ConsolePage page = await console.OpenAsync("cluster");

        await page.ShowsAsync("A transaction hangs", ".summary");
        await page.GoAsync("transactions?filter=hangs");
        await page.ShowsAsync("Empty Hanging", "[aria-label=Transactions]");
        await page.AuditWithPhoneAsync("hanging transaction");
        await page.BeginAsync("Abort");
        await page.SubmitAsync("Aborted the hanging transaction");
        await page.Expect("main").Not.ToContainTextAsync("Hanging");
        await page.GoAsync("events?filter=stuck");
        await page.ShowsAsync("aborted the hanging transaction at offset 0 of partition 0");
    }

    [Fact]
    public async Task Controller_IsKilledWithAnOnlyReplica_IsShownAsDownAndKeepsItsEvents()
    {
        Require.All(Installed.Chromium);
        int victim = (int)(await SendAsync(HttpMethod.Get, "/v1/quorum"))!["leader"]!;
        await CreateOnAsync("lonely", victim);
        await SetAsync("topics/lonely/configs", "retention.ms", "700000001", victim);
        await Wait.UntilAsync(() => File.ReadAllText(cluster.PathOf($"{victim}", "kraftsharp-events.jsonl"))
            .Contains("700000001", StringComparison.Ordinal));
        string other = cluster.AdminAddressOf((victim % ThreeNodes.Count) + 1);

        await cluster.KillAsync(victim);
        try
        {
            await using ConsolePage dead = await console.OpenAsync($"cluster/{victim}", other);
            await dead.ShowsAsync($"Node {victim} is down");
            await dead.Expect("main").ToContainTextAsync(new Regex("of this broker (is|are) offline.*lonely-0"));
            await dead.Expect("main").Not.ToContainTextAsync("Safe to stop");
            await dead.Expect(".heading.top button").ToHaveTextAsync(["Decommission", "Unregister"]);
            await dead.BeginAsync("Unregister");
            await dead.Expect("dialog").ToContainTextAsync(new Regex("has the only copy of .*lonely-0"));
            await dead.GoAsync($"cluster/{victim}/connections");
            await dead.ShowsAsync("its connections are unknown");
        }
        finally
        {
            await cluster.StartAsync(victim);
        }

        await using ConsolePage page = await console.OpenAsync("cluster", cluster.AdminAddressOf(victim));
        await page.ShowsAsync($", after node {victim}", ".log");
        await page.GoAsync("metadata?filter=controller");
        await page.ShowsAsync($", after node {victim}", ".log");
        await page.ShowsAsync("The filter has searched the last");
        await page.GoAsync("events?show=controller");
        await page.ShowsAsync($", after node {victim}", ".log");
        await page.GoAsync("events?filter=retention+lonely");
        await page.ShowsAsync("to 700000001HTTP User:ANONYMOUS at 127.0.0.1", ".log");
        await page.ShowsAsync("The filter has searched all events since");
        using IAdminClient admin = cluster.CreateAdmin();
        await admin.DeleteTopicsAsync(["lonely"]);
    }

    [Fact]
    public async Task Setting_ChangedElsewhere_IsShownAndNotOverwrittenUnseen()
    {
        Require.All(Installed.Chromium);
        const string Key = "log.cleaner.backoff.ms", Own = "brokers/1/configs";
        await using ConsolePage page = await console.OpenAsync($"cluster/1/configs?filter={Key}");

        await SetAsync(Own, Key, "15001");
        await page.ShowsAsync("15001", ".configs");

        await page.ClickAsync("Edit");
        await page.FillAsync(Key, "15003", "Scope", "All brokers");
        await page.ClickAsync("Reset");
        await page.ShowsAsync("Nothing to reset", ".configs .note");
        await page.Expect("#toast").ToBeEmptyAsync();

        await SetAsync(Own, Key, "15002");
        await page.FillAsync("Scope", "This broker");
        await page.SubmitAsync("was changed to '15002' meanwhile", ".configs");
        await page.FillAsync("Scope", "All brokers");
        await page.SubmitAsync("no effect on broker 1, which has its own value");
        await SetAsync(Own, Key, null);
        await SetAsync("broker-configs", Key, null);
    }

    [Fact]
    public async Task Balance_PageStaysOpen_FollowsTheThrottleAndNamesTheBrokerInItsEvent()
    {
        Require.All(Installed.Chromium);
        await using ConsolePage page = await console.OpenAsync("balance");
        await SendAsync(HttpMethod.Put, "/v1/reassignments/throttle", new { bytes_per_second = 1 << 20 });
        await page.ShowsAsync("Broker 1 is throttled to 1 MiB/s");
        await SendAsync(HttpMethod.Delete, "/v1/reassignments/throttle");
        await page.Expect("main").Not.ToContainTextAsync("is throttled");

        // The table is widest for a plan with moves.
        await page.Page.RouteAsync("**/v1/balance/plan", async route =>
        {
            JsonNode plan = JsonNode.Parse(await (await route.FetchAsync()).TextAsync())!;
            plan["moves"] = 1;
            await route.FulfillAsync(new() { Body = plan.ToJsonString() });
        });
        await page.Page.ReloadAsync();
        await page.ShowsAsync("after", "[aria-label='Load of the brokers']");
        await page.AuditWithPhoneAsync("balance plan");
        await page.Page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.Wait });

        await Wait.UntilAsync(async () =>
            (await SendAsync(HttpMethod.Post, "/v1/balance", new { add = (int[])[2] }))!["message"] is null);
        await page.GoAsync("events?filter=balancer");
        await page.ShowsAsync("balancer: was asked to recommission broker 2");
        await Wait.UntilAsync(async () => (await SendAsync(HttpMethod.Get, "/v1/balance"))!["run"] is null);
    }

    [Fact]
    public async Task Offsets_MoveAfterThePreview_AreShownAgainBeforeTheReset()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("previewed", ConsoleFixture.Orders(6));
        await console.CommitStartAsync("previewed", "previewed");
        await using ConsolePage page = await console.OpenAsync("groups/previewed");
        await page.BeginAsync("Reset offsets");
        await page.ShowsAsync("repeats 0.", "dialog");

        await SendAsync(HttpMethod.Post, "/v1/groups/previewed/offsets:reset", new { to = "latest" });

        await page.SubmitAsync("have changed since the preview. Nothing was changed", "dialog");
        await page.ShowsAsync("repeats 6.", "dialog");
        await page.SubmitAsync("Reset the offsets of 6 partitions");
    }

    [Fact]
    public async Task Forms_WithInputThatCannotWork_SayWhy()
    {
        Require.All(Installed.Chromium);
        await using ConsolePage page = await console.OpenAsync("clients/quotas");
        await page.BeginAsync("Add quota", "Client id", "limitless");
        await page.SubmitAsync("needs at least one limit", "dialog");

        await page.GoAsync("security");
        await page.BeginAsync("Create user", "Name", "User:carl");
        await page.SubmitAsync("The name of that user is 'carl'", "dialog");
        await page.FillAsync("Name", "..");
        await page.SubmitAsync("A browser cannot send the name \"..\"", "dialog");

        await page.GoAsync("cluster/9");
        await page.ShowsAsync("No broker 9 is registered");
        await page.Expect("main :is(button, .tabs):visible").ToHaveCountAsync(0);
    }

    private IProducer<Null, string> NewProducer(string id)
    {
        IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig
        {
            BootstrapServers = cluster.Bootstrap,
            TransactionalId = id,
            TransactionTimeoutMs = 600_000,
        }).Build();
        producer.InitTransactions(Limit);
        return producer;
    }

    private async Task CreateOnAsync(string topic, int broker)
    {
        using IAdminClient admin = cluster.CreateAdmin();
        await admin.CreateTopicsAsync([new TopicSpecification
        {
            Name = topic,
            NumPartitions = 1,
            ReplicasAssignments = new() { [0] = [broker] },
        }]);
        await Wait.UntilAsync(async () =>
            await SendAsync(HttpMethod.Get, $"/v1/topics/{topic}/partitions", node: broker) is JsonArray);
    }

    private async Task SetAsync(string configs, string key, string? value, int node = 1)
    {
        string id = (string)(await SendAsync(HttpMethod.Get, "/v1/session"))!["cluster_id"]!;
        Assert.Null(await SendAsync(
            value is null ? HttpMethod.Delete : HttpMethod.Put, $"/v3/clusters/{id}/{configs}/{key}",
            value is null ? null : new { value }, node));
    }

    /// <summary>Returns the body of the response, also that of an error.</summary>
    private async Task<JsonNode?> SendAsync(HttpMethod method, string path, object? body = null, int node = 1)
    {
        using HttpClient http = new();
        using HttpRequestMessage request = new(method, $"http://{cluster.AdminAddressOf(node)}{path}");
        request.Content = body is null ? null : JsonContent.Create(body);
        using HttpResponseMessage response = await http.SendAsync(request);
        return await response.Content.ReadAsStringAsync() is { Length: > 0 } text ? JsonNode.Parse(text) : null;
    }
}
